// raft/raft_node.h
//
// RaftNode runs one member of the metadata quorum, voter or observer: it passes messages and timers
// to a RaftCore, and carries out each Ready of the core in the order of core/ready.h. It owns the
// metadata log, the quorum-state file, the RPC methods Raft.* and the delivery of committed
// batches.
//
//   messages, timers, flushes -> Input queue -> RaftCore::Step -> Ready
//     1 persist (pool; inputs wait)  2 truncate  3, 4 append  5, 6 send  7, 8 commit, notify
//   appended -> flush on the pool, one at a time, covering all that was appended meanwhile
//
// Thread-compatible: owned by the Raft loop, on which all methods but Open run and all callbacks
// come. To destroy it without Shutdown is like a crash: nothing more is written.
// On disk: <metadata directory>/__cluster_metadata-0; raft/FORMAT.md.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/check.h"
#include "base/guard.h"
#include "base/timer_id.h"
#include "raft/announcements.h"
#include "raft/commit_times.h"
#include "raft/core/raft_core.h"
#include "raft/fork/commit_point.h"
#include "raft/fork/fork_detector.h"
#include "raft/fork/startup_probe.h"
#include "raft/log_flusher.h"
#include "raft/metadata_quorum.h"
#include "raft/own_voter_entry.h"
#include "raft/peer_addresses.h"
#include "raft/peer_calls.h"
#include "raft/peer_requests.h"
#include "raft/quorum_identity.h"
#include "raft/raft_config.h"
#include "raft/read_barriers.h"
#include "raft/snapshot_receiver.h"
#include "raft/snapshot_taker.h"
#include "raft/step_queue.h"
#include "raft/stored_state.h"
#include "raft/voter_changer.h"

namespace quorate {

class RaftNode final : public MetadataQuorum, private StepQueue {
 public:
  // Opens (or begins) the metadata log and registers the methods Raft.Vote, Raft.Fetch,
  // Raft.FetchSnapshot, Raft.BeginTerm, Raft.EndTerm, Raft.ChangeVoters and Raft.Status. The node
  // does nothing by itself before Start. BLOCKS: recovery. May run before the loop does.
  // ERRORS: as CheckRaftConfig and OpenStoredState.
  static absl::StatusOr<std::unique_ptr<RaftNode>> Open(const RaftConfig& config,
                                                        const RaftEnvironment& environment);
  ~RaftNode() override;

  // OK if this log begins with the records [0, index), the last of which has `term`. A state that
  // was built from a committed prefix with this (index, term) can then be used.
  // ERRORS: kFailedPrecondition with the reason, e.g. that the log ends before `index` because a
  // crash lost records that were not flushed.
  absl::Status CheckPrefix(LogIndex index, Term term) const;
  // Listeners get the batches from `index` on, instead of the newest snapshot or all batches of the
  // log: they already have the state before it. Call at most once, before Start. REQUIRES:
  // CheckPrefix(index, its term) is OK.
  void StartDeliveryAt(LogIndex index) {
    QCHECK(!state_.started);
    announcements_.StartAt(index);
  }

  // Records that were applied before the restart are committed, if the log still has them. Call it
  // before Start.
  void NoteCommitted(LogIndex index, Term term) {
    QCHECK(!state_.started);
    if (CheckPrefix(index, term).ok()) core_.NoteCommitted(index);
  }

  // Begins to take part. Call once, on the loop, after AddListener.
  void Start();

  // Leaves cleanly: a leader hands over, then the log is flushed and closed, then `done` runs on
  // the loop. Takes at most about half a second more than the last flush.
  void Shutdown(Task done);

  // MetadataQuorum.
  void AddListener(MetadataListener* listener) override {
    QCHECK(!state_.started);
    announcements_.Add(listener);
  }
  absl::StatusOr<LogIndex> Propose(Term term, std::vector<std::string> records,
                                   std::string cause) override;
  size_t max_batch_bytes() const override;
  size_t max_unit_bytes() const override;
  QuorumLeader leader() const override { return {core_.term(), core_.leader()}; }
  LogIndex commit_index() const override { return core_.commit_index(); }
  LogIndex log_end_index() const override { return core_.log_end(); }
  QuorumStatus Status() const override;
  void ChangeVoters(VoterChange change, VoterChangeDone done) override {
    voter_changer_.Change(std::move(change), std::move(done));
  }
  void ConfirmLeadership(std::function<void(const absl::Status&)> done) override;

  // The addresses of the voters and the leader, as far as this node knows them.
  std::map<NodeId, Endpoint> VoterEndpoints() const { return addresses_.OfQuorum(); }

  // Names this metadata log (raft/FORMAT.md#first-batch); 0 while it is not known.
  uint64_t first_batch() const { return identity_.name().first_batch; }

  const PeerTraffic& peer_traffic() const { return calls_.traffic(); }
  // Of batches that this node proposed.
  const TimeHistogram& commit_times() const { return commit_times_.times(); }
  const raft::RaftCore& core() const { return core_; }
  bool awaits_own_vote() const { return AwaitsOwnVote(config_, core_); }

  // For tests and checkers.
  const Log& log() const { return *log_; }
  // The core's newest state is being written to the disk: no peer has learned it yet.
  bool persisting() const { return state_.persisting; }
  const std::vector<raft::SnapshotId>& snapshots() const { return snapshots_->snapshots(); }
  int64_t snapshots_taken() const { return snapshot_taker_.taken(); }
  int64_t snapshots_installed() const { return snapshot_receiver_.published(); }

 private:
  RaftNode(const RaftConfig& config, const RaftEnvironment& environment, StoredState stored);

  // StepQueue.
  void Enqueue(StepInput input) override;
  void Fail(const absl::Status& status) override;
  const NodeState& state() const override { return state_; }

  void Drain();
  void CarryOut(raft::Ready ready, const SharedBytes& batches);
  void CarryOutAfterPersist(raft::Ready ready, const SharedBytes& batches);
  // Removes from `ready` what it has carried out; if space was missing, the rest can be done later.
  absl::Status ChangeLog(raft::Ready* ready, const SharedBytes& batches);
  absl::Status InstallSnapshot(raft::SnapshotId id);
  void NoteRoleChange(const raft::RoleChange& change);
  void CarryOutLater(const absl::Status& why, raft::Ready ready, const SharedBytes& batches);
  SharedBytes NotAppended(const SharedBytes& batches) const;
  absl::Status AppendAsLeader(std::string batch);
  void ArmTimer(MonoTime wake_at);
  void MaybeFinishShutdown();
  // Serves the method Raft.Status.
  void AnswerStatus(std::unique_ptr<RpcCall> call);

  // When the core wants its next Tick.
  struct Alarm {
    TimerId timer = TimerId::kNone;
    MonoTime at = MonoTime::Max();
  };
  struct Leaving {
    Task done;
    TimerId timer = TimerId::kNone;
    bool waited = false;  // the hand-over is done or took too long
  };

  const RaftConfig config_;
  const RaftEnvironment env_;

  const std::unique_ptr<Log> log_;
  const std::unique_ptr<SnapshotStore> snapshots_;
  raft::RaftCore core_;
  std::deque<StepInput> inputs_;
  NodeState state_;
  PeerAddresses addresses_;
  QuorumIdentity identity_;
  ForkDetector forks_;
  CommitPoint commit_point_;
  StartupProbe probe_;
  PeerRequests requests_;
  ReadBarriers reads_;
  VoterChanger voter_changer_;
  OwnVoterEntry own_entry_;
  LogFlusher flusher_;
  SnapshotTaker snapshot_taker_;
  SnapshotReceiver snapshot_receiver_;
  Announcements announcements_;
  CommitTimes commit_times_;
  PeerCalls calls_;

  Alarm alarm_;
  std::optional<Leaving> leaving_;  // set while a shutdown is under way
  Guard guard_;
};

}  // namespace quorate
