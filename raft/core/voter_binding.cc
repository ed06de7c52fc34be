#include "raft/core/voter_binding.h"

namespace quorate::raft {
namespace {

VoterSet WithFirstDisks(const RaftCore& core) {
  VoterSet next = core.voters().AsStatic().With(core.config().self, {});
  for (const ReplicaProgress& replica : core.leader_state()->Replicas()) {
    if (replica.fetched && !replica.observer_only && next.Contains(replica.key)) {
      next = next.With(replica.key, {});
    }
  }
  return next;
}

VoterSet WithNewDisk(const RaftCore& core, int32_t min_level, MonoTime now) {
  const VoterSet& voters = core.voters();
  const Micros silence = core.config().add_voter_silence;
  for (const ReplicaProgress& replica : core.leader_state()->Replicas()) {
    const NodeId node = replica.key.node;
    const Voter* const bound = voters.Find(node);
    if (bound == nullptr || voters.Contains(replica.key) || replica.key.directory.is_zero())
      continue;
    if (replica.observer_only || replica.metadata_level < min_level) continue;
    if (!replica.caught_up || now - replica.last_caught_up > silence) continue;
    if (bound->directory == kVacantDirectory) return voters.With(replica.key, {});
    // A second process with the same node id does not displace a running voter.
    const ReplicaProgress* const old = core.leader_state()->Find({node, bound->directory});
    if (old == nullptr || now - old->last_fetch > silence) {
      return voters.With({node, kVacantDirectory}, {});
    }
  }
  return voters;
}

}  // namespace

std::optional<VoterSet> NextBinding(const RaftCore& core, int32_t min_level, MonoTime now) {
  if (!core.is_active_leader() || core.voter_history().dynamic() ||
      core.voters().size() < kMinBoundVoters || core.config().bugs.vote_with_any_disk) {
    return std::nullopt;
  }
  VoterSet next = WithFirstDisks(core);
  if (next == core.voters()) next = WithNewDisk(core, min_level, now);
  if (next == core.voters() || !core.CheckVoterChange(next, now).ok()) return std::nullopt;
  return next;
}

}  // namespace quorate::raft
