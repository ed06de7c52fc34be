// raft/snapshot_taker.h
//
// SnapshotTaker takes snapshots of a node's state when the metadata log has grown enough or long
// enough, and removes what is then no longer needed: older snapshots, then the log before the
// oldest one.
//
//   delivered bytes, time -> due -> state asked for -> written on the pool -> SnapshotTaken -> core
//                                             -> Ready::delete_before -> DeleteLogBefore
//
// Thread-compatible: owned by the Raft loop. If it is destroyed while a snapshot is being written,
// the next start finds that file. Source: KIP-630.
#pragma once

#include <cstdint>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/guard.h"
#include "base/timer_id.h"
#include "raft/core/raft_core.h"
#include "raft/raft_config.h"
#include "raft/snapshot_store.h"
#include "raft/step_queue.h"
#include "storage/log.h"

namespace quorate {

class SnapshotTaker {
 public:
  // All arguments outlive this object. Without RaftConfig::snapshot_state it takes no snapshots.
  SnapshotTaker(const RaftConfig& config, const RaftEnvironment& environment,
                const raft::RaftCore& core, const raft::Lineage& lineage, StepQueue* steps,
                Log* log, SnapshotStore* store);
  ~SnapshotTaker() { Stop(); }

  // From now on, snapshots also become due with time.
  void Start();
  // From now on, snapshots no longer become due with time.
  void Stop();

  // This many bytes of the log went to the listeners, and so into the state.
  void NoteDelivered(int64_t bytes) { bytes_ += bytes; }
  // A fetched snapshot has replaced the log.
  void NoteInstalled() { bytes_ = 0; }

  // Begins a snapshot if one is due. It does so in a posted task, after the tasks in which
  // listeners update the state.
  void MaybeTake();

  // Sets the log's start to `start`, and deletes the segments before it. REQUIRES: a durable
  // snapshot ends there.
  // ERRORS: as Log::IncrementLogStartOffset; the log's failure. Segments that cannot be deleted now
  // stay.
  absl::Status DeleteLogBefore(LogIndex start);

  int64_t taken() const { return taken_; }

 private:
  void ArmTimer();
  void Take();
  // ERRORS: kInternal: the state does not end where a batch of its term ends; as Log::Read.
  absl::StatusOr<SnapshotHeader> HeaderFor(const SnapshotState& state) const;
  // `counted`: bytes_ when the state was asked for.
  void OnWritten(const SnapshotHeader& header, int64_t counted,
                 const absl::StatusOr<int64_t>& size);
  // Removes older snapshots that are no longer needed. Returns the index at which the log can start
  // from now on.
  LogIndex RemoveExpired(const AgeNow& now);
  bool IsDurable(LogIndex end) const;

  const RaftConfig& config_;
  const RaftEnvironment& env_;
  const raft::RaftCore& core_;
  const raft::Lineage& lineage_;
  StepQueue* const steps_;
  Log* const log_;
  SnapshotStore* const store_;

  int64_t bytes_ = 0;  // delivered since the last snapshot
  bool time_is_up_ = false;
  bool look_posted_ = false;  // Take will run
  bool writing_ = false;      // on the pool
  MonoTime not_before_;       // after a failed attempt
  TimerId timer_ = TimerId::kNone;
  int64_t taken_ = 0;
  Guard guard_;
};

}  // namespace quorate
