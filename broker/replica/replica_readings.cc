// What ReplicaManager tells metrics and the console.

#include "broker/replica/replica_manager.h"

namespace quorate {

void ReplicaManager::Read(BrokerReadings* out) const {
  out->logs_opened = shared_->logs_opened;
  out->logs_opening = shared_->logs_opening;
  out->parked_fetches = purgatory_.parked_count();
  out->isr_shrinks = shared_->isr_shrinks;
  out->isr_expands = shared_->isr_expands;
  out->failed_isr_updates = shared_->failed_isr_updates;
  out->scrubbed_bytes = scrubber_.stats().bytes;
  out->damaged_places = scrubber_.stats().damaged;
  out->mended_places = scrubber_.stats().mended;
  out->traffic = shared_->traffic.Sum();
  out->topics.reserve(shared_->traffic.topics().size());
  for (const auto& [topic, traffic] : shared_->traffic.topics()) {
    if (*traffic != TopicTraffic()) out->topics.emplace_back(topic, *traffic);
  }
}

std::optional<TopicPartition> ReplicaManager::ReadReplicas(const TopicPartition& from, size_t count,
                                                           std::vector<ReplicaReading>* out) const {
  for (auto it = partitions_.lower_bound(from); it != partitions_.end(); ++it) {
    if (count-- == 0) return it->first;
    const Log* const log = it->second->log();
    if (log == nullptr) continue;
    out->push_back({it->first, it->second->role() == Partition::Role::kLeader,
                    log->log_start_offset(), it->second->high_watermark(), log->size_bytes()});
  }
  return std::nullopt;
}

std::vector<const Partition*> ReplicaManager::UnreadableReplicas() const {
  std::vector<const Partition*> unreadable;
  for (const auto& [id, partition] : partitions_) {
    if (!partition->unreadable_why().ok()) unreadable.push_back(partition.get());
  }
  return unreadable;
}

}  // namespace quorate
