#include "broker/replica/log_dirs/open_queue.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/fault_point.h"

namespace quorate {
namespace {

// A log is served only when its job ends, so a job takes a small share of those that wait.
constexpr size_t kRoundsOfJobs = 8;

}  // namespace

void OpenQueue::StartJobs() {
  const int max_jobs = std::max(pool_->width() / 2, 1);
  while (!waiting_.empty() && (jobs_ < max_jobs || MUTANT("one-queue-for-all"))) StartJob(max_jobs);
}

void OpenQueue::StartJob(int max_jobs) {
  size_t count = waiting_.size() / (kRoundsOfJobs * static_cast<size_t>(max_jobs));
  if (waiting_.size() > 1 && BUGGIFY("broker.open_logs_together", 0.5)) count = waiting_.size();
  std::vector<Opening> openings(std::clamp<size_t>(count, 1, kMaxLogsPerJob));
  for (Opening& opening : openings) {
    opening = std::move(waiting_.front());
    waiting_.pop_front();
  }
  ++jobs_;
  pool_->RunThen(
      loop_,
      [openings = std::move(openings)]() mutable {
        std::vector<Task> results;
        results.reserve(openings.size());
        for (Opening& opening : openings) results.push_back(opening());
        return results;
      },
      [this, watch = guard_.watch()](std::vector<Task> results) {
        if (watch.gone()) return;
        QCHECK_GT(jobs_, 0);
        --jobs_;
        StartJobs();
        for (Task& result : results) {
          if (!watch.gone()) std::move(result)();
        }
      });
}

}  // namespace quorate
