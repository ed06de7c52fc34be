#include "broker/replica/log_dirs/open_queue.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/fault_point.h"

namespace quorate {
namespace {

// A log is served only when its job ends, so a job takes a small share of those that wait.
constexpr size_t kRoundsOfJobs = 8;

}  // namespace

void OpenQueue::Add(Task open, Done done) {
  waiting_.emplace_back(std::move(open), std::move(done));
  StartJobs();
}

void OpenQueue::StartJobs() {
  const int max_jobs = std::max(disk_->width() / 2, 1);
  while (!waiting_.empty() && (jobs_ < max_jobs || MUTANT("one-queue-for-all"))) StartJob(max_jobs);
}

void OpenQueue::StartJob(int max_jobs) {
  size_t count = waiting_.size() / (kRoundsOfJobs * static_cast<size_t>(max_jobs));
  if (waiting_.size() > 1 && BUGGIFY("broker.open_logs_together", 0.5)) count = waiting_.size();
  std::vector<Task> openings(std::clamp<size_t>(count, 1, kMaxLogsPerJob));
  std::vector<Done> dones(openings.size());
  for (size_t i = 0; i < openings.size(); ++i, waiting_.pop_front())
    std::tie(openings[i], dones[i]) = std::move(waiting_.front());
  ++jobs_;
  disk_->Submit(
      DiskJob::kFiles,
      [openings = std::move(openings)]() mutable {
        for (Task& open : openings) open();
        return absl::OkStatus();
      },
      [this, dones = std::move(dones)](const absl::Status& status) mutable {
        QCHECK_GT(jobs_, 0);
        --jobs_;
        StartJobs();
        for (Done& done : dones) done(status);
      });
}

}  // namespace quorate
