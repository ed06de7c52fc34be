// raft/voter_changer.h
//
// VoterChanger carries out changes of the quorum's voters. On the leader it checks a change, lets
// the core append it, and answers once it is committed. On any other node it passes the change on
// to the leader.
//
// Thread-compatible: owned by the Raft loop. After its destruction, waiting callers get no answer.
// Source: KIP-853.
#pragma once

#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/guard.h"
#include "base/rpc.h"
#include "base/timer_id.h"
#include "raft/core/raft_core.h"
#include "raft/peer_addresses.h"
#include "raft/raft_config.h"
#include "raft/step_queue.h"
#include "raft/voter_change.h"
#include "raft/voter_probes.h"

namespace quorate {

class VoterChanger {
 public:
  // All arguments outlive this object.
  VoterChanger(const RaftConfig& config, const RaftEnvironment& environment,
               const raft::RaftCore& core, PeerAddresses& addresses, StepQueue* steps)
      : config_(config), env_(environment), core_(core), addresses_(addresses), steps_(steps) {}
  ~VoterChanger();

  // Serves the method Raft.ChangeVoters. Call once, before the server starts.
  void Serve();

  // As MetadataQuorum::ChangeVoters.
  void Change(VoterChange change, VoterChangeDone done);

  // Answers a change that has been committed, or whose result this node can no longer learn. Call
  // it after each step. It may call `done`, which may destroy this object.
  void MaybeFinish();

  // Binds the voters of a static quorum to their disks (core/voter_binding.h), in a posted task.
  // Call it after each step.
  void MaybeBind();

  VoterProbes& probes() { return probes_; }
  const VoterProbes& probes() const { return probes_; }

 private:
  // A change that this leader has appended, and that is not committed yet.
  struct Pending {
    LogIndex index;
    Term term;
    VoterChangeDone done;
    TimerId timer = TimerId::kNone;
  };

  void Answer(std::unique_ptr<RpcCall> call);
  // Fails with kNotFound unless the voter responds at the address in `change`.
  void ChangeIfReachable(const VoterChange& change, VoterChangeDone done);
  absl::StatusOr<raft::VoterSet> CheckedVotersAfter(const VoterChange& change, MonoTime now) const;
  // The voters of the configuration, with the directory ids in their fetches.
  absl::Status CheckLevels(const raft::VoterSet& next) const;
  absl::StatusOr<raft::VoterSet> UpgradedVoters() const;
  int32_t NeededLevel() const;
  void Bind();
  void PassOn(VoterChange change, VoterChangeDone done);
  void Finish(const absl::Status& status);

  const RaftConfig& config_;
  const RaftEnvironment& env_;
  const raft::RaftCore& core_;
  PeerAddresses& addresses_;
  StepQueue* const steps_;
  VoterProbes probes_{config_, env_, core_, addresses_};
  std::optional<Pending> pending_;
  MonoTime next_bind_at_;  // limits how often the replicas are examined
  Guard guard_;
};

}  // namespace quorate
