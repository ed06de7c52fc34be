#include "chaos/verify/cluster_timeline.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/check.h"

namespace quorate::verify {

using EventKind = ClusterEvent::Kind;

void ClusterTimeline::Record(ClusterEvent event) {
  if (events_.size() < kMaxEvents) events_.push_back(std::move(event));
}

void ClusterTimeline::SetListed(int32_t id, bool is_listed, MonoTime now) {
  if (std::exchange(brokers_.at(id).is_listed, is_listed) == is_listed) return;
  Record({is_listed ? EventKind::kListed : EventKind::kUnlisted, now, id});
  // Other brokers may reach it earlier than this test does.
  if (is_listed) brokers_.at(id).down_from = MonoTime::Max();
}

void ClusterTimeline::OnMetadata(int32_t source, const kafka::MetadataResponse& response,
                                 MonoTime now) {
  if (response.brokers.empty()) return;  // It is still starting.
  View said;
  for (const auto& broker : response.brokers)
    said.brokers[broker.node_id] = {broker.host, broker.port};
  deletions_.OnMetadata(source, response, now);
  for (const auto& topic : response.topics) {
    // The partitions of its successor are not the test's.
    if (deletions_.Of(topic.name.value_or("")).has_value()) continue;
    for (const auto& one : topic.partitions) {
      Partition& partition = said.partitions[{topic.name.value_or(""), one.partition_index}];
      partition = {std::max(one.leader_id, kNoBroker), one.leader_epoch, one.replica_nodes,
                   one.isr_nodes};
      std::ranges::sort(partition.isr);
    }
  }
  const View before = std::exchange(views_[source], said);
  TakeBrokers(before, said, now);
  if (source != kNoBroker && std::exchange(brokers_.at(source).failure, std::nullopt)) {
    Record({EventKind::kReachable, now, source});
    brokers_.at(source).down_from = MonoTime::Max();
    // The broker that reported its absence may be the next one to leave.
    if (said.brokers.contains(source)) SetListed(source, true, now);
  }
  for (const auto& [name, partition] : said.partitions) {
    const auto earlier = before.partitions.find(name);
    const Partition* const known = Find(name);
    const bool has_changed = earlier != before.partitions.end() && earlier->second != partition;
    if (known == nullptr) {
      partitions_[name] = partition;
    } else if (partition.leader_epoch > known->leader_epoch ||
               (partition.leader_epoch == known->leader_epoch && has_changed)) {
      TakePartition(name, partition, now);
    }
  }
}

void ClusterTimeline::TakeBrokers(const View& before, const View& after, MonoTime now) {
  for (const auto& [id, address] : after.brokers) {
    const auto earlier = before.brokers.find(id);
    if (earlier != before.brokers.end() && earlier->second == address) continue;
    Broker& broker = brokers_.try_emplace(id, Broker{address, false}).first->second;
    if (std::exchange(broker.address, address) != address)
      Record(
          {.kind = EventKind::kNewAddress, .at = now, .broker = id, .address = address.ToString()});
    SetListed(id, true, now);
  }
  for (const int32_t id : std::views::keys(before.brokers)) {
    if (!after.brokers.contains(id)) SetListed(id, false, now);
  }
}

void ClusterTimeline::TakePartition(const PartitionName& name, const Partition& said,
                                    MonoTime now) {
  const Partition known = std::exchange(partitions_.at(name), said);
  if (std::ranges::count(recorded_, name) == 0) return;
  const bool is_reassignment = said.replicas != known.replicas;
  const auto start = std::ranges::find(starts_, name, &PartitionStart::name);
  if (start != starts_.end() && said.leader_epoch > known.leader_epoch && !is_reassignment)
    start->election = start->election.value_or(now);
  if (said.leader != known.leader)
    Record({EventKind::kLeaderMoved, now, said.leader, name, said.leader_epoch, known.leader});
  for (const int32_t id : known.isr) {
    if (!std::ranges::binary_search(said.isr, id))
      Record({.kind = EventKind::kLeftIsr,
              .at = now,
              .broker = id,
              .partition = name,
              .leader_epoch = said.leader_epoch,
              .is_reassignment = is_reassignment});
  }
  for (const int32_t id : said.isr) {
    if (!std::ranges::binary_search(known.isr, id))
      Record({EventKind::kJoinedIsr, now, id, name, said.leader_epoch});
  }
}

void ClusterTimeline::OnFailure(int32_t broker, EventKind kind, MonoTime since) {
  QCHECK(kind == EventKind::kUnreachable || kind == EventKind::kSilent);
  std::optional<EventKind>& failure = brokers_.at(broker).failure;
  // A broker that starts may accept connections long before it responds.
  if (failure == kind || failure == EventKind::kUnreachable) return;
  failure = kind;
  if (!views_.contains(broker)) return;  // It has not arrived yet.
  Record({kind, since, broker});
  // Longer than Kafka's session timeout, so no garbage collection that the cluster would tolerate.
  constexpr Micros kSilentTooLong = Millis(10'000);
  MonoTime& down_from = brokers_.at(broker).down_from;
  down_from = std::min(down_from, kind == EventKind::kSilent ? since + kSilentTooLong : since);
}

void ClusterTimeline::Begin() {
  events_.clear();
  starts_.clear();
  for (const PartitionName& name : recorded_) {
    const Partition* const known = Find(name);
    if (known != nullptr) starts_.push_back({name, known->leader, known->replicas});
  }
}

const ClusterTimeline::Partition* ClusterTimeline::Find(const PartitionName& name) const {
  const auto found = partitions_.find(name);
  return found == partitions_.end() ? nullptr : &found->second;
}

void ClusterTimeline::Describe(Observation* observation) const {
  for (const int32_t id : std::views::keys(brokers_)) observation->brokers.push_back(id);
  observation->partitions = starts_;
  observation->events = events_;
  std::ranges::stable_sort(observation->events, {}, &ClusterEvent::at);
}

}  // namespace quorate::verify
