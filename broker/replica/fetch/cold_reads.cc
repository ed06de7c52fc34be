#include "broker/replica/fetch/cold_reads.h"

#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "storage/load_job.h"

namespace quorate {

ColdReads::ColdReads(PartitionEnv* env, const LogHandle& handle, std::function<void()> on_loaded)
    : env_(env), handle_(handle), on_loaded_(std::move(on_loaded)) {}

ColdReads::~ColdReads() = default;

ColdReads::Found ColdReads::Find(Offset from, int64_t max_bytes, bool may_load) {
  QCHECK(handle_.log() != nullptr);
  return Start(handle_.log()->PrepareLoad(from, max_bytes, env_->loop->Now()), may_load);
}

ColdReads::Found ColdReads::FindAborted(Offset from, Offset upper, bool may_load) {
  return Start(LoadJob::ForAborted(handle_.log()->state(), from, upper, env_->loop->Now()),
               may_load);
}

ColdReads::Found ColdReads::Start(LoadJob job, bool may_load) {
  const bool is_needed = job.is_needed();
  if (may_load && !is_loading_ && !job.empty()) {
    Load(std::move(job));
  } else if (may_load && is_needed && next_ == nullptr) {
    next_ = std::make_unique<LoadJob>(std::move(job));
  }
  if (!is_needed) return Found::kInMemory;
  if (!is_loading_) return Found::kOnDisk;
  is_awaited_ = true;
  return Found::kLoading;
}

void ColdReads::Load(LoadJob job) {
  is_loading_ = true;
  handle_.directory()->Submit(
      DiskJob::kRead,
      [job = std::move(job)]() mutable {
        job.Run();
        return std::move(job);
      },
      guard_.Wrap([this](const absl::StatusOr<LoadJob>& done) { OnLoaded(done); }));
}

void ColdReads::OnLoaded(const absl::StatusOr<LoadJob>& job) {
  QCHECK(is_loading_);
  is_loading_ = false;
  if (job.ok() && handle_.log() != nullptr) handle_.log()->CompleteLoad(*job, env_->loop->Now());
  const std::unique_ptr<LoadJob> next = std::move(next_);
  if (next != nullptr && handle_.log() != nullptr) Load(std::move(*next));
  if (std::exchange(is_awaited_, false)) on_loaded_();
}

}  // namespace quorate
