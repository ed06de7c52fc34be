#include "broker/share/share_state_client.h"

#include <algorithm>

#include "base/backoff.h"
#include "base/event_loop.h"
#include "broker/share/share_wire.h"
#include "metadata/internal_topics.h"
#include "proto/kafka/messages/delete_share_group_state.h"
#include "proto/kafka/messages/initialize_share_group_state.h"
#include "proto/kafka/messages/read_share_group_state.h"
#include "proto/kafka/messages/read_share_group_state_summary.h"
#include "proto/kafka/messages/write_share_group_state.h"

namespace quorate {

using kafka::KafkaError;

// One call, with all of its attempts.
struct ShareStateClient::Attempts {
  StateCall call;
  Done done;
  MonoTime deadline;
  int64_t failures = 0;
};

void ShareStateClient::Post(absl::AnyInvocable<void()> task) {
  env_.loop->Post(guard_.Wrap(std::move(task)));
}

void ShareStateClient::Call(StateCall call, Done done) {
  Send(std::make_shared<Attempts>(Attempts{
      std::move(call), std::move(done), env_.loop->Now() + env_.local->options().write_timeout}));
}

void ShareStateClient::Send(const std::shared_ptr<Attempts>& attempts) {
  using enum StateCall::Kind;
  const StateCall& call = attempts->call;
  const TopicImage* const topic = env_.images->image()->FindTopicByName(kShareStateTopic);
  if (topic == nullptr && (call.kind == kSummary || call.kind == kDelete))
    return attempts->done({});
  if (topic == nullptr && call.kind == kInitialize) env_.create_topic();
  const PartitionState* const partition =
      topic == nullptr ? nullptr
                       : topic->FindPartition(env_.local->PartitionFor(call.key.ToString()));
  const NodeId leader = partition == nullptr ? kNoNode : partition->leader;
  if (leader == kNoNode) return OnResult(attempts, {KafkaError::kCoordinatorNotAvailable});
  if (leader == env_.self) {
    return env_.local->Call(call, guard_.Wrap([this, attempts](StateResult result) {
      OnResult(attempts, std::move(result));
    }));
  }
  if (call.kind == kWrite) return SendTo<kafka::WriteShareGroupStateRequest>(leader, attempts);
  if (call.kind == kRead) return SendTo<kafka::ReadShareGroupStateRequest>(leader, attempts);
  if (call.kind == kDelete) return SendTo<kafka::DeleteShareGroupStateRequest>(leader, attempts);
  if (call.kind == kInitialize)
    return SendTo<kafka::InitializeShareGroupStateRequest>(leader, attempts);
  SendTo<kafka::ReadShareGroupStateSummaryRequest>(leader, attempts);
}

template <typename Request>
void ShareStateClient::SendTo(NodeId broker, const std::shared_ptr<Attempts>& attempts) {
  Request request;
  request.group_id = attempts->call.key.group;
  auto& topic = request.topics.emplace_back();
  topic.topic_id = attempts->call.key.partition.topic_id;
  ToWire(attempts->call, &topic.partitions.emplace_back());
  env_.links->Call(
      broker, request, Request::kMaxVersion,
      guard_.Wrap([this, attempts](const absl::StatusOr<kafka::ResponseTo<Request>>& response) {
        if (!response.ok() || response->results.empty() || response->results[0].partitions.empty())
          return OnResult(attempts, {KafkaError::kCoordinatorNotAvailable});
        OnResult(attempts, ResultFromWire(response->results[0].partitions[0]));
      }));
}

void ShareStateClient::OnResult(const std::shared_ptr<Attempts>& attempts, StateResult result) {
  using enum KafkaError;
  constexpr Backoff kBackoff{Millis(10), Millis(200)};
  // The coordinator's metadata may be older than this broker's.
  const bool is_behind = result.error == kUnsupportedVersion ||
                         (result.error == kUnknownTopicOrPartition &&
                          env_.images->image()->FindPartition(attempts->call.key.partition));
  if (!is_behind && result.error != kNotCoordinator && result.error != kCoordinatorNotAvailable &&
      result.error != kCoordinatorLoadInProgress)
    return attempts->done(std::move(result));
  if (env_.loop->Now() >= attempts->deadline) return attempts->done({kCoordinatorNotAvailable});
  env_.loop->RunAfter(kBackoff.After(++attempts->failures),
                      guard_.Wrap([this, attempts] { Send(attempts); }));
}

}  // namespace quorate
