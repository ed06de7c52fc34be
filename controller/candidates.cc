#include "controller/candidates.h"

#include "base/check.h"
#include "metadata/partition_recovery.h"

namespace quorate {

void SettleCandidates(const PartitionState& old, const PartitionChange& change, bool has_min_isr,
                      PartitionState* next) {
  PartitionRecovery& recovery = next->recovery;
  recovery.unverified.clear();
  recovery.damaged.clear();
  // The log of an unclean leader defines what is committed from now on.
  const bool is_unclean = next->leader != kNoNode && next->leader_recovering;
  if (is_unclean) {
    recovery.skipped_epochs = {};
  } else if (!change.skipped_epochs.empty()) {
    QCHECK_EQ(change.skipped_epochs.end, old.leader_epoch);
    recovery.skipped_epochs = change.skipped_epochs;
  }
  if (!is_unclean && !(has_min_isr && change.is_confirmed)) {
    const ReplicaList intact = IntactCandidates(old);
    for (const NodeId id : next->replicas) {
      if (Contains(next->isr, id) || Contains(next->elr, id)) continue;
      const bool was_intact = Contains(intact, id);
      if (!was_intact && !Contains(old.recovery.damaged, id)) continue;
      const bool is_intact =
          (was_intact || Contains(change.reinstated, id)) && !Contains(change.lost, id);
      (is_intact ? recovery.unverified : recovery.damaged).push_back(id);
    }
  }
  recovery.is_isr_unconfirmed =
      has_min_isr && !(recovery.unverified.empty() && recovery.damaged.empty());
  const bool may_commit = has_min_isr && !recovery.is_isr_unconfirmed;
  if (may_commit) QCHECK(next->elr.empty());
  if (may_commit || next->replicas.size() == 1) {
    recovery.first_idle_epoch = LeaderEpoch(0);
  } else if (recovery.first_idle_epoch == LeaderEpoch(0) && !(*next == old)) {
    recovery.first_idle_epoch = old.leader_epoch + 1;
  }
}

}  // namespace quorate
