// raft/fork/commit_point.h
//
// CommitPoint stores the commit index before the node acts on it. Otherwise a node that has crashed
// could not tell a fork from an uncommitted tail, and would truncate both.
//
//   committed -> written (survives kill -9) -> told to peers
//                        -> synced (survives a power cut) -> released to the listeners
//
// Thread-compatible: owned by the Raft loop.
// On disk: <metadata log>/commit-point; raft/FORMAT.md#commit-point.
// Invariant: the records before the stored index are committed, and durable on this node.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "base/guard.h"
#include "base/timer_id.h"
#include "raft/core/raft_core.h"
#include "raft/raft_config.h"
#include "raft/step_queue.h"
#include "storage/recovery_point_file.h"

namespace quorate {

class CommitPoint {
 public:
  // Records are released after this time even without the sync, so that one slow disk cannot stall
  // the controller, or hide a change of leaders from its broker.
  static constexpr Micros kMaxDelay = Millis(100);

  // The first three arguments outlive this object. `on_released` runs in a task of its own after
  // released_end() has risen, and may destroy this object.
  CommitPoint(const RaftEnvironment& environment, const raft::RaftCore& core, StepQueue* steps,
              std::unique_ptr<RecoveryPointFile> file, std::function<void()> on_released)
      : env_(environment),
        core_(core),
        steps_(steps),
        file_(std::move(file)),
        on_released_(std::move(on_released)) {}
  ~CommitPoint();

  // The index in the file.
  LogIndex stored() const { return LogIndex(file_->point().value()); }
  // Listeners may get the records before this index. Never decreases.
  LogIndex released_end() const { return released_; }

  // Call it after each step, once the log has that step's changes and before messages are sent.
  void Update();

 private:
  void MaybeSync();
  void MaybeArmTimer();
  void Release(LogIndex end);

  const RaftEnvironment& env_;
  const raft::RaftCore& core_;
  StepQueue* const steps_;
  const std::unique_ptr<RecoveryPointFile> file_;
  const std::function<void()> on_released_;
  LogIndex committed_;  // at the last Update
  LogIndex synced_;
  LogIndex released_;
  bool syncing_ = false;
  TimerId timer_ = TimerId::kNone;  // runs while released_ < committed_
  Guard guard_;
};

}  // namespace quorate
