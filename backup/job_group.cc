#include "backup/job_group.h"

#include <utility>

#include "absl/functional/any_invocable.h"
#include "base/check.h"
#include "base/status_macros.h"

namespace quorate {

JobGroup::~JobGroup() { IgnoreError(Wait(), "the owner has returned with an error already"); }

absl::Status JobGroup::WaitForAtMost(int running) {
  const MutexLock lock(&mu_);
  while (running_ > running) mu_.Wait();
  return failure_;
}

absl::Status JobGroup::Run(absl::AnyInvocable<absl::Status()> job) {
  Q_RETURN_IF_ERROR(WaitForAtMost(kMaxRunning - 1));
  Task task = [this, job = std::move(job)]() mutable {
    const absl::Status status = std::exchange(job, nullptr)();
    const MutexLock lock(&mu_);
    QCHECK_GT(running_, 0);
    --running_;
    failure_.Update(status);
    mu_.WakeAll();
  };
  {
    const MutexLock lock(&mu_);
    ++running_;
  }
  pool_ == nullptr ? task() : pool_->Run(std::move(task));
  return absl::OkStatus();
}

}  // namespace quorate
