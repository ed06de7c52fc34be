// What ReplicaManager tells metrics and the console.

#include "broker/replica/replica_manager.h"
#include "proto/quorate/backup.pb.h"

namespace quorate {

void ReplicaManager::Read(BrokerReadings* out) const {
  out->logs_opened = shared_->logs_opened;
  out->logs_opening = shared_->logs_opening;
  out->parked_fetches = purgatory_.parked_count();
  out->isr_shrinks = shared_->isr_shrinks;
  out->isr_expands = shared_->isr_expands;
  out->failed_isr_updates = shared_->failed_isr_updates;
  out->scrubbed_bytes = scrubber_.scrubbed_bytes();
  out->damaged_places = repairer_.corrupt_places();
  out->mended_places = repairer_.repaired_places();
  out->traffic = shared_->traffic.Sum();
  out->topics.reserve(shared_->traffic.topics().size());
  for (const auto& [topic, traffic] : shared_->traffic.topics()) {
    if (*traffic != TopicTraffic()) out->topics.emplace_back(topic, *traffic);
  }
}

std::optional<TopicPartition> ReplicaManager::ReadReplicas(const TopicPartition& from, size_t count,
                                                           std::vector<ReplicaReading>* out) const {
  for (auto it = partitions_.all().lower_bound(from); it != partitions_.all().end(); ++it) {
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
  for (const auto& [id, partition] : partitions_.all()) {
    if (!partition->unreadable_why().ok()) unreadable.push_back(partition.get());
  }
  return unreadable;
}

void ReplicaManager::AddLeadersTo(pb::Cut* cut) const {
  for (const auto& [id, partition] : partitions_.all()) {
    const LeaderState* const leader = partition->leader_state();
    if (leader == nullptr) continue;
    const Log& log = *partition->log();
    pb::PartitionCut& out = *cut->add_partitions();
    out.set_topic_id(id.topic_id.ToBytes());
    out.set_partition(id.partition.value());
    out.set_leader(options_.broker.value());
    out.set_leader_epoch(leader->leader_epoch().value());
    out.set_epoch_start(leader->epoch_start().value());
    out.set_log_start(log.log_start_offset().value());
    out.set_high_watermark(partition->high_watermark().value());
    out.set_last_epoch(
        log.EpochAt(partition->high_watermark() - 1).value_or(kNoLeaderEpoch).value());
    out.set_last_stable(log.producers().LastStableOffset(partition->high_watermark()).value());
    out.set_gaps_to(log.compaction().gaps_to.value());
    out.set_size_bytes(log.size_bytes());
  }
}

}  // namespace quorate
