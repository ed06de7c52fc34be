// raft/voter_probes.h
//
// VoterProbes lets the leader find out which voters respond at their addresses. Fetches do not show
// that, because a voter sends them, and a wrong address would only surface in the next election.
//
// Thread-compatible: owned by the Raft loop.
#pragma once

#include <map>
#include <optional>

#include "absl/status/status.h"
#include "base/guard.h"
#include "raft/core/raft_core.h"
#include "raft/peer_addresses.h"
#include "raft/raft_config.h"

namespace quorate {

// The leader's calls to the other voters, one at a time for each.
class VoterProbes {
 public:
  // An idle cluster stays quiet (invariant I35).
  static constexpr Micros kIdleInterval = Millis(10'000);
  static constexpr Micros kMinInterval = Millis(500);

  // All arguments outlive this object.
  VoterProbes(const RaftConfig& config, const RaftEnvironment& environment,
              const raft::RaftCore& core, const PeerAddresses& addresses)
      : config_(config), env_(environment), core_(core), addresses_(addresses) {}

  // Call it after each step.
  void MaybeProbe();
  // Somebody has asked for this node's status, as each voter does at its start.
  void ProbeSoon();

  // Empty if the voter has responded to the last call. Time in which it did not fetch either does
  // not count.
  std::optional<MonoTime> FailingSince(NodeId voter) const;

 private:
  struct Probe {
    bool is_running = false;
    bool is_wanted = true;
    std::optional<MonoTime> ended_at;
    std::optional<MonoTime> failing_since;
  };

  void HandleResult(NodeId voter, const absl::Status& reached);

  const RaftConfig& config_;
  const RaftEnvironment& env_;
  const raft::RaftCore& core_;
  const PeerAddresses& addresses_;
  std::map<NodeId, Probe> probes_;  // empty unless this node leads
  Guard guard_;
};

}  // namespace quorate
