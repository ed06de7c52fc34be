#include "sim/clients/heartbeat_member.h"

#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "proto/kafka/messages/consumer_group_describe.h"

namespace quorate::sim {
namespace {

template <typename Assignment>
std::set<PartitionName> NamesIn(const Assignment& assignment, const SimClient& client) {
  std::set<PartitionName> names;
  for (const auto& topic : assignment.topic_partitions) {
    for (const int32_t index : topic.partitions)
      names.insert({client.TopicName(topic.topic_id), index});
  }
  return names;
}

}  // namespace

kafka::ConsumerGroupHeartbeatRequest HeartbeatMember::RequestAt(int32_t epoch) const {
  kafka::ConsumerGroupHeartbeatRequest request;
  request.group_id = MixedGroupContext::kGroup;
  request.member_id = member_id_;
  request.member_epoch = epoch;
  request.instance_id = instance_id_;
  return request;
}

void HeartbeatMember::Poll() {
  if (member_id_.empty()) member_id_ = absl::StrFormat("%016x", client_.random().Next());
  kafka::ConsumerGroupHeartbeatRequest request = RequestAt(epoch_);
  if (std::exchange(has_failed_, false) || epoch_ == 0) {
    request.rebalance_timeout_ms = static_cast<int32_t>(group_.timeout.count());
    if (uses_pattern_) {
      request.subscribed_topic_regex = MixedGroupContext::kPattern;
    } else {
      request.subscribed_topic_names = group_.topics;
    }
    if (assignor_ > 0) request.server_assignor = assignor_ == 1 ? "uniform" : "range";
    reported_.reset();
  }
  if (reported_ != owned()) {
    reported_ = owned();
    auto& topics = request.topic_partitions.emplace();
    for (const PartitionName& name : owned()) {
      const Uuid& id = *client_.TopicId(name.topic);
      if (topics.empty() || topics.back().topic_id != id) topics.emplace_back().topic_id = id;
      topics.back().partitions.push_back(name.index);
    }
  }
  Call(1, request, std::bind_front(&HeartbeatMember::OnHeartbeat, this));
}

void HeartbeatMember::OnHeartbeat(const kafka::ConsumerGroupHeartbeatResponse& response) {
  if (kafka::ErrorFromCode(response.error_code) == kafka::KafkaError::kUnsupportedVersion) {
    ++group_.effects["heartbeats before the upgrade"];
    // In a calm group it insists, because the protocol must become available.
    return group_.is_calm ? Retry() : End();
  }
  if (Failed("ConsumerGroupHeartbeat", response.error_code)) return;
  if (client_.loop().Now() < group_.supported_from)
    group_.history.OnOutrage("group", "a heartbeat succeeds at the older metadata level", {});
  epoch_ = response.member_epoch;
  if (response.assignment) {
    Adopt(NamesIn(*response.assignment, client_));
    reported_.reset();
  }
  Confirm(sent_);
  // A coordinator does not know what its deposed predecessor has revoked, nor the other way round.
  if (revoked_ && revoked_->epoch == epoch_ && assigned_.contains(revoked_->partition) &&
      (!revoked_->is_certain || !is_from_coordinator()))
    revoked_.reset();
  if (revoked_ && revoked_->epoch < epoch_) return CommitLate(*std::exchange(revoked_, {}));
  for (const PartitionName& name : owned()) {
    if (assigned_.contains(name)) continue;
    const bool was_uncertain = revoked_ && !revoked_->is_certain;
    revoked_ = Revoked{name, epoch_, is_from_coordinator() && !was_uncertain};
  }
  group_.is_calm ? CompareWithTarget() : Work(owned(), /*is_at_target=*/false);
}

void HeartbeatMember::CommitLate(const Revoked& revoked) {
  ++group_.effects["late commits"];
  SendCommit(revoked.epoch, {{revoked.partition, 0}}, [this, revoked](int16_t error_code) {
    if (Failed("a late commit", error_code)) return;
    group_.history.OnOutrage(
        "committed-offset",
        absl::StrFormat("%s has revoked %s, and its late commit with epoch %d is accepted at %d",
                        client_.name(), revoked.partition.ToString(), revoked.epoch, epoch_),
        {revoked.partition});
  });
}

void HeartbeatMember::CompareWithTarget() {
  kafka::ConsumerGroupDescribeRequest request;
  request.group_ids.emplace_back(MixedGroupContext::kGroup);
  Call(1, request, [this](const kafka::ConsumerGroupDescribeResponse& response) {
    const auto& group = response.groups.at(0);
    if (Failed("ConsumerGroupDescribe", group.error_code)) return;
    bool has_target = false;
    for (const auto& member : group.members) {
      if (member.member_id == member_id_)
        has_target = NamesIn(member.target_assignment, client_) == owned();
    }
    Work(owned(), has_target && group.group_state == "Stable" && group.group_epoch == epoch_);
  });
}

void HeartbeatMember::Leave() {
  if (member_id_.empty()) return End();
  Call(1, RequestAt(instance_id_ && client_.random().Chance(0.7) ? -2 : -1),
       [this](const kafka::ConsumerGroupHeartbeatResponse&) { End(); });
}

void HeartbeatMember::Reset(kafka::KafkaError /*why*/) { revoked_.reset(); }

}  // namespace quorate::sim
