// DeleteGroups (42): removes empty groups with their offsets.
#include "proto/kafka/messages/delete_groups.h"

#include <cstddef>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/group/group_coordinator.h"
#include "broker/handlers/offset_audit.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::DeleteGroupsRequest;
using kafka::DeleteGroupsResponse;
using kafka::KafkaError;

void SetResult(KafkaError error, DeleteGroupsResponse::DeletableGroupResult* out) {
  out->error_code = Code(error);
  if (error != KafkaError::kNone) out->error_message = std::string(kafka::Message(error));
}

void DeleteGroups(const RequestContext& context, const DeleteGroupsRequest& request,
                  Reply<DeleteGroupsResponse> reply, GroupCoordinator* groups,
                  const OffsetAudit::Sink* sink) {
  struct Waiting {
    Reply<DeleteGroupsResponse> reply;
    DeleteGroupsResponse response;
    size_t left;
  };
  // Once each: the second time it would be gone.
  const std::set<std::string> names(request.groups_names.begin(), request.groups_names.end());
  auto waiting = std::make_shared<Waiting>(Waiting{std::move(reply), {}, 0});
  Access& access = waiting->reply.access();
  access.AsksForEach(names);
  std::vector<size_t> places;  // of what is deleted
  for (const auto& name : names) {
    auto& out = waiting->response.results.emplace_back();
    out.group_id = name;
    if (access.AllowsGroup(AclOperation::kDelete, name)) {
      places.push_back(waiting->response.results.size() - 1);
    } else {
      SetResult(KafkaError::kGroupAuthorizationFailed, &out);
    }
  }
  if (places.empty()) return waiting->reply.Send(waiting->response);
  waiting->left = places.size();
  for (const size_t i : places) {
    const std::string& group = waiting->response.results[i].group_id;
    const OffsetAudit audit(sink, context, pb::OffsetChange::GROUP_DELETED, group);
    groups->Delete(group, [waiting, i, audit](KafkaError error) {
      if (error == KafkaError::kNone) audit.Record();
      SetResult(error, &waiting->response.results[i]);
      if (--waiting->left == 0) waiting->reply.Send(waiting->response);
    });
  }
}

}  // namespace

void ServeDeleteGroups(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DeleteGroups);
}

}  // namespace quorate
