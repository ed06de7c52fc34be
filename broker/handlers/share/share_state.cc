// InitializeShareGroupState (83), ReadShareGroupState (84), WriteShareGroupState (85),
// DeleteShareGroupState (86) and ReadShareGroupStateSummary (87): the calls of group coordinators
// and partition leaders to a share coordinator.
#include <memory>
#include <utility>
#include <vector>

#include "broker/handlers/groups/group_responses.h"
#include "broker/handlers/serve.h"
#include "broker/share/share_coordinator.h"
#include "broker/share/share_wire.h"
#include "metadata/features.h"
#include "proto/kafka/messages/delete_share_group_state.h"
#include "proto/kafka/messages/initialize_share_group_state.h"
#include "proto/kafka/messages/read_share_group_state.h"
#include "proto/kafka/messages/read_share_group_state_summary.h"
#include "proto/kafka/messages/write_share_group_state.h"
#include "proto/kafka/response_to.h"

namespace quorate {
namespace {

using kafka::KafkaError;

bool IsWellFormed(const StateCall& call) {
  const bool names_leader =
      call.kind == StateCall::Kind::kRead || call.kind == StateCall::Kind::kWrite;
  return call.key.partition.partition >= PartitionIndex(0) && call.state.state_epoch >= 0 &&
         (!names_leader || call.state.leader_epoch >= LeaderEpoch(0));
}

template <typename Request, StateCall::Kind Kind>
void CallShareCoordinator(const RequestContext& /*context*/, const Request& request,
                          Reply<kafka::ResponseTo<Request>> reply, ShareCoordinator* coordinator,
                          ImageView* images) {
  const auto all = std::make_shared<GatheredResponse<kafka::ResponseTo<Request>>>(std::move(reply));
  KafkaError refusal = KafkaError::kNone;
  if (!IsAvailable(*images->image(), kShareFeature)) refusal = KafkaError::kUnsupportedVersion;
  if (!all->access().AllowsCluster(AclOperation::kClusterAction))
    refusal = KafkaError::kClusterAuthorizationFailed;
  // The parts keep pointers to their results.
  all->response.results.reserve(request.topics.size());
  for (const auto& topic : request.topics) {
    if (request.group_id.empty() || topic.partitions.empty()) continue;
    auto& results = all->response.results.emplace_back();
    results.topic_id = topic.topic_id;
    results.partitions.reserve(topic.partitions.size());
    for (const auto& partition : topic.partitions) {
      auto* const out = &results.partitions.emplace_back();
      out->partition = partition.partition;
      StateCall call = CallFromWire(Kind, request.group_id, topic.topic_id, partition);
      if (refusal != KafkaError::kNone || !IsWellFormed(call)) {
        SetError(out, refusal != KafkaError::kNone ? refusal : KafkaError::kInvalidRequest);
        continue;
      }
      all->Expect();
      coordinator->Call(std::move(call), [all, out](const StateResult& result) {
        ToWire(result, out);
        all->Arrive();
      });
    }
  }
  all->Arrive();
}

}  // namespace

void ServeInitializeShareGroupState(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(
      registry, Listeners::kBoth, Rights::kAsked, parts,
      &CallShareCoordinator<kafka::InitializeShareGroupStateRequest, StateCall::Kind::kInitialize>);
}

void ServeReadShareGroupState(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kBoth, Rights::kAsked, parts,
        &CallShareCoordinator<kafka::ReadShareGroupStateRequest, StateCall::Kind::kRead>);
}

void ServeWriteShareGroupState(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kBoth, Rights::kAsked, parts,
        &CallShareCoordinator<kafka::WriteShareGroupStateRequest, StateCall::Kind::kWrite>);
}

void ServeDeleteShareGroupState(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kBoth, Rights::kAsked, parts,
        &CallShareCoordinator<kafka::DeleteShareGroupStateRequest, StateCall::Kind::kDelete>);
}

void ServeReadShareGroupStateSummary(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kBoth, Rights::kAsked, parts,
        &CallShareCoordinator<kafka::ReadShareGroupStateSummaryRequest, StateCall::Kind::kSummary>);
}

}  // namespace quorate
