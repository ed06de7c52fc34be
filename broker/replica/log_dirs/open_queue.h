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
#include "base/blocking_pool.h"
#include "base/guard.h"
#include "base/task.h"

namespace quorate {

class EventLoop;

// Bounded by its caller, which has at most one opening per partition outstanding.
class OpenQueue {
 public:
  static constexpr size_t kMaxLogsPerJob = 1024;

  OpenQueue(EventLoop* loop, BlockingPool* pool) : loop_(loop), pool_(pool) {}

  // Runs `open()` on the pool, and then `done(result)` on the loop, unless the queue is gone.
  template <typename Open, typename Done>
  void Add(Open open, Done done) {
    waiting_.emplace_back([open = std::move(open), done = std::move(done)]() mutable -> Task {
      return [result = open(), done = std::move(done)]() mutable { done(std::move(result)); };
    });
    StartJobs();
  }

  size_t waiting() const { return waiting_.size(); }

 private:
  // Runs on the pool, and returns what is left for the loop.
  using Opening = absl::AnyInvocable<Task()>;

  void StartJobs();
  void StartJob(int max_jobs);

  EventLoop* const loop_;
  BlockingPool* const pool_;
  std::deque<Opening> waiting_;
  int jobs_ = 0;
  Guard guard_;
};

}  // namespace quorate
