// raft/log_flusher.h
//
// LogFlusher flushes the metadata log in the background: appended -> flush on the pool, one at a
// time, with everything that was appended until then -> Flushed -> core. It keeps the recovery
// point, from which the next start reads the log back.
//
// Thread-compatible: owned by the Raft loop.
// On disk: recovery-point; storage/FORMAT.md.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "absl/status/status.h"
#include "base/guard.h"
#include "raft/core/raft_core.h"
#include "raft/raft_config.h"
#include "raft/step_queue.h"
#include "storage/log.h"
#include "storage/recovery_point_file.h"

namespace quorate {

class LogFlusher {
 public:
  // All arguments outlive this object. `on_ended` runs after each flush, and may destroy this
  // object.
  LogFlusher(const RaftEnvironment& environment, const raft::RaftCore& core, StepQueue* steps,
             Log* log, std::unique_ptr<RecoveryPointFile> recovery_point,
             std::function<void()> on_ended)
      : env_(environment),
        core_(core),
        steps_(steps),
        log_(log),
        recovery_point_(std::move(recovery_point)),
        on_ended_(std::move(on_ended)) {}

  // Begins a flush if there is something to flush and none is under way. If a flush fails, the node
  // stops; if it only lacked space, it is repeated.
  void MaybeFlush();
  bool flushing() const { return flushing_; }

  // Closes the log cleanly. REQUIRES: !flushing(). BLOCKS.
  void CloseLog();

 private:
  void Begin();
  void OnFlushed(const FlushJob& job, uint64_t truncations, const absl::Status& status);
  void WriteRecoveryPoint(Offset point);

  const RaftEnvironment& env_;
  const raft::RaftCore& core_;
  StepQueue* const steps_;
  Log* const log_;
  const std::unique_ptr<RecoveryPointFile> recovery_point_;
  const std::function<void()> on_ended_;
  bool flushing_ = false;
  uint64_t flushes_ = 0;
  // The log's truncation_count() when the recovery point was last written, and when that was last
  // known to be durable. Initially neither is known.
  uint64_t point_truncations_ = UINT64_MAX;
  uint64_t durable_point_truncations_ = UINT64_MAX;
  Guard guard_;
};

}  // namespace quorate
