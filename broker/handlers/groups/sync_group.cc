// SyncGroup (14): the leader brings the assignment, everybody gets theirs.
#include "proto/kafka/messages/sync_group.h"

#include <utility>

#include "broker/group/group_coordinator.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::SyncGroupRequest;
using kafka::SyncGroupResponse;

void SyncGroup(const RequestContext& context, SyncGroupRequest request,
               Reply<SyncGroupResponse> reply, GroupCoordinator* groups) {
  constexpr int16_t kProtocolVersion = 5;
  const bool allowed = reply.access().AllowsGroup(AclOperation::kRead, request.group_id);
  if (context.version() >= kProtocolVersion &&
      (!request.protocol_type.has_value() || !request.protocol_name.has_value())) {
    return reply.Refuse(kafka::KafkaError::kInconsistentGroupProtocol);
  }
  if (!allowed) return reply.Refuse(kafka::KafkaError::kGroupAuthorizationFailed);
  SyncRequest sync;
  sync.group_id = std::move(request.group_id);
  sync.generation = request.generation_id;
  sync.member_id = std::move(request.member_id);
  sync.instance_id = std::move(request.group_instance_id);
  sync.protocol_type = std::move(request.protocol_type);
  sync.protocol_name = std::move(request.protocol_name);
  for (auto& given : request.assignments) {
    sync.assignments.push_back({std::move(given.member_id), std::move(given.assignment)});
  }
  groups->Sync(sync, [reply = std::move(reply)](SyncResult result) mutable {
    SyncGroupResponse response;
    response.error_code = Code(result.error);
    response.protocol_type = std::move(result.protocol_type);
    response.protocol_name = std::move(result.protocol_name);
    response.assignment = std::move(result.assignment);
    reply.Send(response);
  });
}

}  // namespace

void ServeSyncGroup(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, SyncGroup);
}

}  // namespace quorate
