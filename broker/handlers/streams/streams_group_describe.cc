// StreamsGroupDescribe (89): the topology, members and tasks of streams groups.
#include "proto/kafka/messages/streams_group_describe.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "broker/handlers/authorized_operations.h"
#include "broker/handlers/groups/group_responses.h"
#include "broker/handlers/serve.h"
#include "broker/streams/streams_service.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::StreamsGroupDescribeResponse;

void StreamsGroupDescribe(const RequestContext& /*context*/,
                          const kafka::StreamsGroupDescribeRequest& request,
                          Reply<StreamsGroupDescribeResponse> reply, StreamsService* streams) {
  constexpr int8_t kDescriptionNotStored = 1;
  const auto all =
      std::make_shared<GatheredResponse<StreamsGroupDescribeResponse>>(std::move(reply));
  all->access().AsksForEach(request.group_ids);
  all->response.groups.resize(request.group_ids.size());
  for (size_t i = 0; i < request.group_ids.size(); ++i) {
    auto* const out = &all->response.groups[i];
    out->group_id = request.group_ids[i];
    SetGroupError(
        CheckGroupRequest(all->access(), AclOperation::kDescribe, out->group_id, *streams), out);
    if (out->error_code != 0) continue;
    all->Expect();
    streams->Describe(
        out->group_id,
        [all, out, with_operations = request.include_authorized_operations,
         with_description = request.include_topology_description](StreamsGroupDescription found) {
          if (!std::ranges::all_of(found.topics, [&all](const std::string& topic) {
                return all->access().AllowsTopic(AclOperation::kDescribe, topic);
              })) {
            found.error = {KafkaError::kTopicAuthorizationFailed,
                           "the group uses a topic that this user may not describe"};
          }
          SetGroupError(found.error, out);
          if (found.error.ok()) {
            *out = std::move(found.group);
            if (with_description) out->topology_description_status = kDescriptionNotStored;
            if (with_operations)
              out->authorized_operations = GroupOperations(all->access(), out->group_id);
          }
          all->Arrive();
        });
  }
  all->Arrive();
}

}  // namespace

void ServeStreamsGroupDescribe(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, StreamsGroupDescribe);
}

}  // namespace quorate
