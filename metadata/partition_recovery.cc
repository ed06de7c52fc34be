#include "metadata/partition_recovery.h"

#include <algorithm>

#include "metadata/partition_health.h"

namespace quorate {

LeaderEpoch FirstCompleteEpoch(const PartitionState& state) {
  const int32_t rescues = state.leader_epoch.value() / kEpochsSkippedByRescue;
  return std::max(state.recovery.unclean_epoch, LeaderEpoch(rescues * kEpochsSkippedByRescue));
}

ReplicaList IntactCandidates(const PartitionState& state) {
  ReplicaList intact = state.isr;
  intact.insert(intact.end(), state.elr.begin(), state.elr.end());
  intact.insert(intact.end(), state.recovery.unverified.begin(), state.recovery.unverified.end());
  return intact;
}

bool IsElectedByLogs(const PartitionState& state) {
  return state.leader == kNoNode && (!state.recovery.unverified.empty() || AwaitsLogs(state));
}

LeaderEpoch LastCommitEpoch(const PartitionState& state) {
  const int32_t idle = state.recovery.first_idle_epoch.value();
  return idle > 0 ? LeaderEpoch(idle - 1) : state.leader_epoch;
}

bool IsSkippedEpoch(LeaderEpoch epoch, const PartitionState& state) {
  const LeaderEpochRange& skipped = state.recovery.skipped_epochs;
  return skipped.begin <= epoch && epoch < skipped.end;
}

bool IsUnreadableOn(const BrokerImage& broker, const PartitionState& state) {
  const ReplicaExclusion wanted{broker.id, ReplicaExclusion::Reason::kUnreadable,
                                broker.incarnation};
  return std::ranges::count(state.recovery.exclusions, wanted) > 0 &&
         !Contains(state.isr, broker.id);
}

bool HasWrongDisk(NodeId broker, const PartitionRecovery& recovery) {
  return std::ranges::any_of(recovery.exclusions, [broker](const ReplicaExclusion& one) {
    return one.broker == broker && one.reason == ReplicaExclusion::Reason::kWrongDisk;
  });
}

void DropObsoleteExclusions(PartitionState* state) {
  std::erase_if(state->recovery.exclusions, [state](const ReplicaExclusion& one) {
    return !Contains(state->replicas, one.broker) || Contains(state->isr, one.broker) ||
           (one.reason == ReplicaExclusion::Reason::kWrongDisk && state->leader != kNoNode);
  });
  // A broker whose replica was reassigned may still have the log.
  state->recovery.diverged = Without(state->recovery.diverged, state->isr);
}

pb::Recovery RecoveryToProto(const PartitionRecovery& recovery) {
  pb::Recovery out;
  out.set_unclean_epoch(recovery.unclean_epoch.value());
  for (const ReplicaExclusion& one : recovery.exclusions) {
    auto* const exclusion = out.add_exclusions();
    exclusion->set_broker_id(one.broker.value());
    exclusion->set_reason(static_cast<pb::Recovery::Exclusion::Reason>(one.reason));
    exclusion->set_incarnation_id(one.incarnation.ToBytes());
  }
  for (const NodeId id : recovery.diverged) out.add_diverged(id.value());
  for (const NodeId id : recovery.unverified) out.add_unverified(id.value());
  for (const NodeId id : recovery.damaged) out.add_damaged(id.value());
  out.set_is_isr_unconfirmed(recovery.is_isr_unconfirmed);
  out.set_first_idle_epoch(recovery.first_idle_epoch.value());
  out.set_skipped_epochs_begin(recovery.skipped_epochs.begin.value());
  out.set_skipped_epochs_end(recovery.skipped_epochs.end.value());
  return out;
}

PartitionRecovery RecoveryFromProto(const pb::Recovery& recovery) {
  using Exclusion = pb::Recovery::Exclusion;
  PartitionRecovery out;
  out.unclean_epoch = LeaderEpoch(recovery.unclean_epoch());
  for (const Exclusion& one : recovery.exclusions()) {
    const bool is_known =
        one.reason() == Exclusion::UNREADABLE || one.reason() == Exclusion::WRONG_DISK;
    if (!is_known || one.incarnation_id().size() != 16) continue;
    out.exclusions.push_back({NodeId(one.broker_id()),
                              static_cast<ReplicaExclusion::Reason>(one.reason()),
                              Uuid::FromBytes(one.incarnation_id())});
  }
  for (const int32_t id : recovery.diverged()) out.diverged.push_back(NodeId(id));
  for (const int32_t id : recovery.unverified()) out.unverified.push_back(NodeId(id));
  for (const int32_t id : recovery.damaged()) out.damaged.push_back(NodeId(id));
  out.is_isr_unconfirmed = recovery.is_isr_unconfirmed();
  out.first_idle_epoch = LeaderEpoch(recovery.first_idle_epoch());
  out.skipped_epochs = {LeaderEpoch(recovery.skipped_epochs_begin()),
                        LeaderEpoch(recovery.skipped_epochs_end())};
  return out;
}

}  // namespace quorate
