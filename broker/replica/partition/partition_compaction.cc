// Compaction of a partition's log, which its Compactor asks for. Part of Partition (partition.h).
#include <utility>

#include "base/event_loop.h"
#include "broker/replica/partition/partition.h"
#include "storage/compaction.h"
#include "storage/log_producers.h"

namespace quorate {

bool Partition::CanCompact() const {
  return log() != nullptr && !seat_.retired() && config_.compaction.has_value() &&
         !config_.cleanup_paused && disk_move_ == nullptr &&
         (role_ == Role::kLeader || role_ == Role::kFollower) && log()->failure().ok();
}

std::optional<CompactionNeed> Partition::NeedsCompaction() const {
  if (!CanCompact()) return std::nullopt;
  CompactionPolicy policy = *config_.compaction;
  policy.bound = log()->producers().LastStableOffset(high_watermark_);
  return log()->NeedsCompaction(policy, AgeNow(env_->loop->clock()));
}

absl::StatusOr<std::shared_ptr<CompactionJob>> Partition::PrepareCompaction(
    const KeyTableOptions& keys) {
  CompactionPolicy policy = *config_.compaction;
  policy.bound = env_->bugs.compact_uncommitted
                     ? log()->end_offset()
                     : log()->producers().LastStableOffset(high_watermark_);
  return log()->PrepareCompaction(policy, keys, AgeNow(env_->loop->clock()));
}

void Partition::SwapIn(std::shared_ptr<CompactionJob> job, LogSeat::SwapDone done) {
  env_->loop->AssertOnLoop();
  if (!CanCompact()) return done(absl::AbortedError("the replica is closed, or is being cut"));
  if (seat_.job() == LogSeat::Job::kNone) return seat_.Swap(job.get(), std::move(done));
  seat_.WhenFree([this, job = std::move(job), done = std::move(done)]() mutable {
    SwapIn(std::move(job), std::move(done));
  });
}

void Partition::EndCompaction(const CompactionJob& job) {
  if (!CanCompact()) return;
  seat_.log()->EndCompaction(job, env_->loop->clock().WallNow());
  seat_.Flush();
}

}  // namespace quorate
