// raft/fork/startup_probe.h
//
// A voter that starts cannot know whether its disk was reverted. StartupProbe asks the other voters
// what they know as committed, and keeps this node from electing a candidate that has less. With
// intact disks, such a candidate could not win anyway.
//
//   abstain --all have responded, a leader is known, or kMaxWait--> floor --caught up--> done
//
// Thread-compatible: owned by the Raft loop.
#pragma once

#include <map>
#include <set>
#include <string>

#include "base/guard.h"
#include "base/timer_id.h"
#include "raft/core/raft_core.h"
#include "raft/peer_addresses.h"
#include "raft/raft_config.h"
#include "raft/step_queue.h"

namespace quorate {

class StartupProbe {
 public:
  // How long voters that refuse the connection are waited for. A call that is under way gets two
  // fetch timeouts, because a distant voter needs several round trips to connect.
  static constexpr Micros kMaxWait = Millis(500);
  // How long the floor lasts on a node that has committed records. After a fork, the voter that set
  // it cannot be elected either, and the fork is only reported once there is a leader.
  static constexpr Micros kMaxFloorTime = Millis(5000);

  // All arguments outlive this object.
  StartupProbe(const RaftConfig& config, const RaftEnvironment& environment,
               const raft::RaftCore& core, const PeerAddresses& addresses, StepQueue* steps)
      : config_(config), env_(environment), core_(core), addresses_(addresses), steps_(steps) {}
  ~StartupProbe();

  // Call it once, before the core takes its first event.
  void Start();

 private:
  void Poll();
  void OnResponse(NodeId voter, const absl::StatusOr<std::string>& bytes);
  bool IsWaiting() const;
  raft::TermEnd Floor() const;
  void UpdateFloor();

  const RaftConfig& config_;
  const RaftEnvironment& env_;
  const raft::RaftCore& core_;
  const PeerAddresses& addresses_;
  StepQueue* const steps_;
  MonoTime started_at_;
  std::map<NodeId, RpcCallId> calls_;          // in flight
  std::map<NodeId, raft::TermEnd> committed_;  // by each voter's last response
  std::set<NodeId> finished_;                  // whose first call has ended
  raft::TermEnd floor_;                        // as the core has it
  bool done_ = false;
  TimerId timer_ = TimerId::kNone;
  Guard guard_;
};

}  // namespace quorate
