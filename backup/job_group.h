// backup/job_group.h
//
// JobGroup runs a few jobs at a time, which bounds the memory that they hold.
//
// Thread-compatible; calls BLOCK.
#pragma once

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/blocking_pool.h"
#include "base/mutex.h"

namespace quorate {

// After the first failure, no further job starts.
class JobGroup {
 public:
  static constexpr int kMaxRunning = 4;

  // Without a pool, Run does the job itself.
  explicit JobGroup(BlockingPool* pool) : pool_(pool) {}
  ~JobGroup();

  // Both return the first failure so far.
  absl::Status Run(absl::AnyInvocable<absl::Status()> job);
  absl::Status Wait() { return WaitForAtMost(0); }

 private:
  absl::Status WaitForAtMost(int running);

  BlockingPool* const pool_;
  Mutex mu_;
  int running_ ABSL_GUARDED_BY(mu_) = 0;
  absl::Status failure_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
