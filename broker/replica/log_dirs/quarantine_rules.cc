#include "broker/replica/log_dirs/quarantine_rules.h"

#include <algorithm>
#include <set>
#include <utility>

#include "metadata/deleted_topics.h"
#include "metadata/partition_recovery.h"

namespace quorate {
namespace {

bool WasRescuedBetween(const MetadataImage& before, const MetadataImage& now) {
  return RescuesBefore(now.index()) > RescuesBefore(before.index());
}

// A log with a later epoch has been compared with that leader's, and has saved what that one
// lacked.
bool PredatesUnprovenLeader(LeaderEpoch log_epoch, const PartitionState& state) {
  return FirstCompleteEpoch(state) > std::max(log_epoch, LeaderEpoch(0));
}

}  // namespace

bool MayBeLost(const Log& log, Offset offset, const PartitionState& state) {
  return offset >= log.log_start_offset() && offset < log.end_offset() &&
         log.EpochAt(offset).value_or(LeaderEpoch(0)) < FirstCompleteEpoch(state);
}

bool MustSaveTail(const Log& log, Offset from, Offset high_watermark, const PartitionState& state) {
  const Offset first = std::max(from, log.log_start_offset());
  // The high watermark lags behind the leader's, and after a crash behind this replica's own.
  return first < std::min(high_watermark, log.end_offset()) || MayBeLost(log, first, state);
}

bool MustQuarantineReplica(NodeId broker, const TopicPartition& id, const PartitionState& last,
                           const MetadataImage& before, const MetadataImage& now,
                           LeaderEpoch log_epoch) {
  if (WasRescuedBetween(before, now)) return true;
  const PartitionState* const state = now.FindPartition(id);
  if (state == nullptr) return false;  // Its topic was deleted.
  if (state->leader == kNoNode) return true;
  // A replica that was in sync since has saved what that leader lacked.
  const LeaderEpoch complete = FirstCompleteEpoch(*state);
  return PredatesUnprovenLeader(log_epoch, *state) &&
         (!Contains(last.isr, broker) || last.leader_epoch < complete);
}

bool MustQuarantineAtStart(const PartitionState* state, const MetadataImage& now,
                           LeaderEpoch log_epoch) {
  return state == nullptr || state->isr.size() < state->replication_factor() ||
         PredatesUnprovenLeader(log_epoch, *state) || RescuesBefore(now.index()) > 0;
}

std::function<bool(const TopicPartition&)> QuarantineRuleForKeptLogs(const MetadataImage& before,
                                                                     const MetadataImage& now) {
  // A rescue may have forgotten that these were restored.
  std::set<Uuid> doubtful;
  for (const pb::DeletedTopicRecord& topic : DeletedTopics(before)) {
    if (RescuesBefore(now.index()) > 0 && std::ranges::any_of(topic.partitions(), AwaitedLogs)) {
      doubtful.insert(Uuid::FromBytes(topic.topic_id()));
    }
  }
  return [now, rescued = WasRescuedBetween(before, now),
          doubtful = std::move(doubtful)](const TopicPartition& id) {
    const PartitionState* const state = now.FindPartition(id);
    return rescued || doubtful.contains(id.topic_id) ||
           (state != nullptr &&
            (state->leader == kNoNode || FirstCompleteEpoch(*state) > LeaderEpoch(0)));
  };
}

}  // namespace quorate
