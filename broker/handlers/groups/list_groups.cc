// ListGroups (16): the groups this broker coordinates.
#include "proto/kafka/messages/list_groups.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "broker/group/group_coordinator.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::ListGroupsRequest;
using kafka::ListGroupsResponse;

// An empty filter lets everything pass; case does not matter.
bool Passes(const std::vector<std::string>& filter, const std::string& value) {
  return filter.empty() || std::any_of(filter.begin(), filter.end(), [&](const std::string& f) {
           return absl::EqualsIgnoreCase(f, value);
         });
}

void ListGroups(const RequestContext&, const ListGroupsRequest& request,
                Reply<ListGroupsResponse> reply, GroupCoordinator* groups) {
  ListGroupsResponse response;
  Access& access = reply.access();
  const bool allowed = access.HasOnCluster(AclOperation::kDescribe);
  auto listing = groups->List();
  if (listing.loading) response.error_code = Code(KafkaError::kCoordinatorLoadInProgress);
  for (auto& group : listing.groups) {
    if (!Passes(request.states_filter, group.state)) continue;
    if (!Passes(request.types_filter, group.type)) continue;
    if (!allowed && !access.Shows(AclOperation::kDescribe, ResourceType::kGroup, group.group_id)) {
      continue;
    }
    auto& out = response.groups.emplace_back();
    out.group_id = std::move(group.group_id);
    out.protocol_type = std::move(group.protocol_type);
    out.group_state = std::move(group.state);
    out.group_type = group.type;
  }
  reply.Send(response);
}

}  // namespace

void ServeListGroups(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, ListGroups);
}

}  // namespace quorate
