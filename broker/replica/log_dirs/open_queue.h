// broker/replica/log_dirs/open_queue.h
//
// OpenQueue decides when logs are opened on the blocking pool. After an unclean stop, thousands of
// logs may have to be read back. They take at most half of the pool, so that the others stay free
// for the flushes that acknowledgements wait for.
//
// A job opens several logs if many wait. Otherwise each log would need a turn of the loop, and a
// broker that already serves requests would take thousands of long turns to finish its start.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstddef>
#include <deque>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/task.h"
#include "broker/replica/log_dirs/disk_jobs.h"

namespace quorate {

// Bounded by its caller, which has at most one opening per partition outstanding.
class OpenQueue {
 public:
  static constexpr size_t kMaxLogsPerJob = 1024;

  // `disk` is destroyed together with this queue.
  explicit OpenQueue(DiskJobs* disk) : disk_(disk) {}

  // Runs `open` on the pool, and then `done` on the loop. ERRORS to `done`: as DiskJobs::Submit.
  using Done = absl::AnyInvocable<void(const absl::Status&)>;
  void Add(Task open, Done done);

  size_t waiting() const { return waiting_.size(); }

 private:
  void StartJobs();
  void StartJob(int max_jobs);

  DiskJobs* const disk_;
  std::deque<std::pair<Task, Done>> waiting_;
  int jobs_ = 0;
};

}  // namespace quorate
