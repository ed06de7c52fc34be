// raft/own_voter_entry.h
//
// OwnVoterEntry keeps a controller's own entry among the voters right: its address, and, with
// RaftConfig::auto_join, that it votes.
//
// Thread-compatible: owned by the Raft loop.
// Source: KIP-853; scenario D5.
#pragma once

#include <optional>

#include "base/guard.h"
#include "base/timer_id.h"
#include "raft/core/raft_core.h"
#include "raft/peer_log.h"
#include "raft/raft_config.h"
#include "raft/step_queue.h"
#include "raft/voter_change.h"
#include "raft/voter_changer.h"

namespace quorate {

// The change that a node needs for itself now: a new address, or to become a voter; nullopt: none.
std::optional<VoterChange> WantedOwnChange(const RaftConfig& config, const raft::RaftCore& core);

// Whether the node does not vote yet, and will add itself to the voters.
bool AwaitsOwnVote(const RaftConfig& config, const raft::RaftCore& core);

class OwnVoterEntry {
 public:
  // All arguments outlive this object.
  OwnVoterEntry(const RaftConfig& config, EventLoop* loop, const raft::RaftCore& core,
                const StepQueue& steps, VoterChanger* changer)
      : config_(config), loop_(loop), core_(core), steps_(steps), changer_(changer) {}
  ~OwnVoterEntry() { Stop(); }

  // If the entry is wrong, asks for a change in a second, and again until the entry is right. Call
  // it after each step.
  void MaybeChange();
  // Cancels the next request; for a node that takes no more steps.
  void Stop();

 private:
  std::optional<VoterChange> Wanted() const;
  void Change();

  const RaftConfig& config_;
  EventLoop* const loop_;
  const raft::RaftCore& core_;
  const StepQueue& steps_;
  VoterChanger* const changer_;
  TimerId timer_ = TimerId::kNone;
  PeerLog log_{config_.node_id};
  Guard guard_;
};

}  // namespace quorate
