// raft/announcements.h
//
// Announcements tells the listeners of a RaftNode, in order: who leads, which snapshot has replaced
// the log, which batches were committed, and that this node leads and may propose.
//
//   log  [0, delivered)[delivered, commit)[commit, end)
//                       ^ told next, a piece in each turn of the loop
//
// Thread-compatible: owned by the Raft loop.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "base/guard.h"
#include "raft/core/raft_core.h"
#include "raft/metadata_quorum.h"
#include "raft/raft_config.h"
#include "raft/snapshot_taker.h"
#include "raft/step_queue.h"
#include "storage/log.h"

namespace quorate {

class Announcements {
 public:
  // All arguments outlive this object. `newest`: the state of the newest snapshot, after which the
  // log continues, or null. Delivered bytes count towards the next snapshot of `taker`.
  Announcements(const RaftEnvironment& environment, const raft::RaftCore& core, const Log& log,
                StepQueue* steps, SnapshotTaker* taker,
                std::shared_ptr<const MetadataSnapshot> newest)
      : env_(environment),
        core_(core),
        log_(log),
        steps_(steps),
        taker_(taker),
        snapshot_(std::move(newest)),
        leader_{core_.term(), kNoNode} {}

  // `listener` gets every announcement. REQUIRES: before the first Tell.
  void Add(MetadataListener* listener) { listeners_.push_back(listener); }
  // Listeners have the state before `index`, so announcements begin there. REQUIRES: as Add; the
  // log has the records from `index` on.
  void StartAt(LogIndex index);

  // The next Tell announces `leader`, if it is not the leader that was announced last.
  void NoteLeader(const QuorumLeader& leader);
  // The next Tell passes on `snapshot`, unless listeners already have its whole state.
  void NoteInstalled(const std::shared_ptr<const MetadataSnapshot>& snapshot);

  // Makes all announcements that are due. Listeners may propose, and so step the core, or destroy
  // the node.
  void Tell();
  // True inside Tell.
  bool telling() const { return telling_; }

 private:
  using Batches = std::vector<std::shared_ptr<const MetadataBatch>>;
  // Makes the next announcement; false if there is none now, or if this object was destroyed.
  bool TellNext();
  LogIndex DeliverableEnd() const;
  bool TellCommitted();
  bool TellActive();
  template <typename Call>
  bool ToAll(Call call);
  // The committed batches from delivered_ on, as many as one turn of the loop takes.
  absl::StatusOr<Batches> ReadCommitted();

  const RaftEnvironment& env_;
  const raft::RaftCore& core_;
  const Log& log_;
  StepQueue* const steps_;
  SnapshotTaker* const taker_;
  std::vector<MetadataListener*> listeners_;
  std::shared_ptr<const MetadataSnapshot> snapshot_;  // announced before committed batches
  LogIndex delivered_;                                // everything before it was announced
  QuorumLeader leader_;                               // announced last
  std::deque<QuorumLeader> leader_changes_;           // to be told
  std::optional<Term> active_;                        // the last term that OnBecomeActive named
  bool telling_ = false;
  bool repeats_ = false;  // tries again for lack of a file descriptor
  Guard guard_;
};

}  // namespace quorate
