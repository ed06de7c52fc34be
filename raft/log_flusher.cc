#include "raft/log_flusher.h"

#include <glog/logging.h>

#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

constexpr uint64_t kFlushesPerPointSync = 32;

}  // namespace

void LogFlusher::MaybeFlush() {
  // While the log waits for what the core has done already, a flush would vouch for the wrong one.
  const NodeState& node = steps_->state();
  if (flushing_ || node.failed || node.starved || !log_->needs_flush()) return;
  flushing_ = true;
  if (!BUGGIFY("raft.flush_late", 0.05)) return Begin();
  env_.loop->RunAfter(Millis(20), guard_.Wrap([this] {
    flushing_ = false;
    MaybeFlush();
    on_ended_();
  }));
}

void LogFlusher::Begin() {
  const uint64_t truncations = core_.truncations();
  auto job = std::make_shared<const FlushJob>(log_->PrepareFlush());
  // Now and then the recovery point becomes durable too, so that a power cut leaves a recent one.
  // And soon after a truncation, whose mark otherwise stands in the point's way for ever.
  const bool unmark = point_truncations_ == log_->truncation_count() &&
                      durable_point_truncations_ != point_truncations_;
  const bool sync_point =
      ++flushes_ % kFlushesPerPointSync == 0 || unmark || BUGGIFY("raft.sync_point_always", 0.5);
  const uint64_t synced = sync_point ? point_truncations_ : durable_point_truncations_;
  std::shared_ptr<File> point = sync_point ? recovery_point_->file() : nullptr;
  env_.pool_for_syncs()->RunThen(
      env_.loop,
      [job, point] {
        absl::Status flushed = job->Run();
        if (flushed.ok() && point) flushed = point->Sync();
        return flushed;
      },
      guard_.Wrap([this, job, truncations, synced](const absl::Status& status) {
        if (status.ok() && synced != durable_point_truncations_) {
          durable_point_truncations_ = synced;
          log_->RecoveryPointCheckpointed(synced);
        }
        OnFlushed(*job, truncations, status);
      }));
}

void LogFlusher::OnFlushed(const FlushJob& job, uint64_t truncations, const absl::Status& status) {
  flushing_ = false;
  if (steps_->state().failed) return;
  FAILPOINT("raft.after_flush");
  log_->CompleteFlush(job, status);
  if (!log_->failure().ok()) return steps_->Fail(log_->failure());
  if (!status.ok()) {
    // No space for what lies beside the records: until there is, none of them counts as durable.
    env_.loop->RunAfter(kStarvedRepeat, guard_.Wrap([this] { MaybeFlush(); }));
    return on_ended_();
  }
  if (truncations == core_.truncations() || MUTANT("trust-stale-flush")) {
    const Offset end = job.target();
    if (!BUGGIFY("raft.skip_recovery_point", 0.5)) WriteRecoveryPoint(end);
    const Guard::Watch watch = guard_.watch();
    steps_->Enqueue({raft::Flushed{LogIndex(end.value()), truncations}});
    if (watch.gone()) return;
  }
  MaybeFlush();
  on_ended_();
}

void LogFlusher::WriteRecoveryPoint(Offset point) {
  if (const absl::Status written = recovery_point_->Write(point); !written.ok()) {
    LOG(WARNING) << "recovery point not written: " << written;  // an older one is as safe
    return;
  }
  point_truncations_ = log_->truncation_count();
}

void LogFlusher::CloseLog() {
  if (const absl::Status closed = log_->Close(/*clean=*/true); !closed.ok()) {
    LOG(ERROR) << log_->directory() << ": " << closed;
    return;
  }
  IgnoreError(recovery_point_->Write(log_->end_offset()), "an older one is as safe");
  IgnoreError(recovery_point_->file()->Sync(), "an older one is as safe");
}

}  // namespace quorate
