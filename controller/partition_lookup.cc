#include "controller/partition_lookup.h"

namespace quorate {

const PartitionLookup::Set& PartitionLookup::PartitionsOf(NodeId broker) const {
  static const Set* const kNothing = new Set();
  auto it = by_broker_.find(broker);
  return it == by_broker_.end() ? *kNothing : it->second;
}

int64_t PartitionLookup::ReplicasIn(const Uuid& directory) const {
  const auto it = by_directory_.find(directory);
  return it == by_directory_.end() ? 0 : it->second;
}

void PartitionLookup::Put(const TopicPartition& tp, const PartitionState& state) {
  for (NodeId id : state.replicas) by_broker_[id].insert(tp);
  for (const Uuid& directory : state.directories) ++by_directory_[directory];
}

void PartitionLookup::Take(const TopicPartition& tp, const PartitionState& state) {
  for (NodeId id : state.replicas) {
    auto it = by_broker_.find(id);
    if (it == by_broker_.end()) continue;
    it->second.erase(tp);
    if (it->second.empty()) by_broker_.erase(it);
  }
  for (const Uuid& directory : state.directories) {
    if (--by_directory_[directory] == 0) by_directory_.erase(directory);
  }
}

void PartitionLookup::Update(const MetadataImage& before, const MetadataImage& after,
                             const TopicPartitionSet& touched) {
  for (const TopicPartition& tp : touched) {
    const PartitionState* old_state = before.FindPartition(tp);
    const PartitionState* new_state = after.FindPartition(tp);
    if (old_state == nullptr || new_state == nullptr ||
        old_state->replicas != new_state->replicas ||
        old_state->directories != new_state->directories) {
      if (old_state != nullptr) Take(tp, *old_state);
      if (new_state != nullptr) Put(tp, *new_state);
    }
    const auto follow = [&](Set& set, bool (*belongs)(const PartitionState&)) {
      const bool was_in = old_state != nullptr && belongs(*old_state);
      const bool is_in = new_state != nullptr && belongs(*new_state);
      if (is_in && !was_in) set.insert(tp);
      if (was_in && !is_in) set.erase(tp);
    };
    follow(leaderless_, [](const PartitionState& state) { return state.leader == kNoNode; });
    follow(not_preferred_, [](const PartitionState& state) {
      return state.leader != kNoNode && state.leader != state.replicas.front();
    });
    follow(with_elr_, [](const PartitionState& state) {
      return !state.elr.empty() || !state.recovery.unverified.empty() ||
             !state.recovery.damaged.empty();
    });
    follow(moving_, [](const PartitionState& state) { return !state.move.empty(); });
  }
}

TopicPartitionSet TouchedPartitions(const MetadataImage& before, const MetadataDelta& delta) {
  TopicPartitionSet touched = delta.partitions;
  for (const Uuid& id : delta.topics_deleted) {
    const TopicImage* topic = before.FindTopic(id);
    if (topic == nullptr) continue;
    for (const auto& [index, state] : topic->partitions) touched.insert({id, index});
  }
  return touched;
}

}  // namespace quorate
