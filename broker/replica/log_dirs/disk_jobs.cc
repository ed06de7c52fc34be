#include "broker/replica/log_dirs/disk_jobs.h"

#include "base/event_loop.h"
#include "storage/damage.h"

namespace quorate {

bool IsDiskError(const absl::Status& status) {
  return !status.ok() && !absl::IsResourceExhausted(status) && !IsHang(status) && !IsDamage(status);
}

DiskJobs::DiskJobs(const LogDirsEnv& env, int count,
                   std::function<void(const absl::Status&)> on_late_error,
                   DiskWriter::WalPools wal_pools)
    : loop_(env.loop),
      common_pool_(env.pool),
      on_late_error_(std::move(on_late_error)),
      pool_(count == 1 ? env.pool : &share_.emplace(env.pool, count + 1)),  // one part is kCommon's
      read_pool_(env.read_pool == nullptr ? pool_ : env.read_pool),
      wal_pools_(wal_pools.groups != nullptr ? wal_pools : DiskWriter::WalPools{pool_, pool_}) {
  if (count > 1 && env.read_pool != nullptr) read_pool_ = &read_share_.emplace(read_pool_, count);
}

BlockingPool* DiskJobs::PoolFor(DiskJob kind) {
  if (kind == DiskJob::kWalGroup) return wal_pools_.groups;
  if (kind == DiskJob::kCheckpoint) return wal_pools_.checkpoints;
  if (kind == DiskJob::kCommon) return common_pool_;
  return kind == DiskJob::kRead ? read_pool_ : pool_;
}

void DiskJobs::Start(const std::shared_ptr<Job>& job, DiskJobs* other) {
  if ((hangs_ || (other != nullptr && other->hangs_)) && MaybeAbandon(job)) return;
  const auto own = jobs_.insert(jobs_.end(), job);
  job->source = other;
  if (other != nullptr) other->jobs_.push_back(job);
  PoolFor(job->kind)->RunThen(
      loop_, [job = job.get()] { return job->is_abandoned ? Hangs() : job->Run(); },
      guard_.Wrap([this, job = job, own](const absl::Status& status) {
        jobs_.erase(own);
        LeaveSource(job);
        if (!job->is_abandoned) return job->Complete();
        if (job->kind == DiskJob::kFiles && IsDiskError(status) &&
            (absl::IsDataLoss(status) || absl::IsUnavailable(status)))
          on_late_error_(status);
      }));
}

void DiskJobs::Hang() {
  hangs_ = true;
  for (const std::shared_ptr<Job>& job : jobs_) {
    MaybeAbandon(job);
    // Otherwise its source could not return from a hang of its own.
    if (job->source != this) LeaveSource(job);
  }
}

void DiskJobs::LeaveSource(const std::shared_ptr<Job>& job) {
  if (job->source != nullptr) std::exchange(job->source, nullptr)->jobs_.remove(job);
}

bool DiskJobs::MaybeAbandon(const std::shared_ptr<Job>& job) {
  if (job->kind < DiskJob::kFiles) return false;
  if (!job->is_abandoned.exchange(true)) loop_->Post(guard_.Wrap([job] { job->Complete(); }));
  return true;
}

}  // namespace quorate
