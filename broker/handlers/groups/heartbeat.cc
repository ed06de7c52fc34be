// Heartbeat (12): a member is alive; REBALANCE_IN_PROGRESS calls it to rejoin.
#include "proto/kafka/messages/heartbeat.h"

#include "broker/group/group_coordinator.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::HeartbeatRequest;
using kafka::HeartbeatResponse;

void Heartbeat(const RequestContext&, const HeartbeatRequest& request,
               Reply<HeartbeatResponse> reply, GroupCoordinator* groups) {
  HeartbeatResponse response;
  if (!reply.access().AllowsGroup(AclOperation::kRead, request.group_id)) {
    return reply.Refuse(kafka::KafkaError::kGroupAuthorizationFailed);
  }
  response.error_code = Code(groups->Heartbeat(
      request.group_id, {request.member_id, request.group_instance_id}, request.generation_id));
  reply.Send(response);
}

}  // namespace

void ServeHeartbeat(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, Heartbeat);
}

}  // namespace quorate
