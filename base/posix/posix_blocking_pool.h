// base/posix/posix_blocking_pool.h
#pragma once

#include <pthread.h>

#include <deque>
#include <string>
#include <vector>

#include "base/blocking_pool.h"
#include "base/mutex.h"

namespace quorate {

// Threads that take work from one queue, oldest first. Made by composition
// roots only; destroy it before the loops that its work posts to. Thread-safe.
class PosixBlockingPool final : public BlockingPool {
 public:
  enum class Priority { kNormal, kLow };

  // REQUIRES: threads > 0. `name` shows in top and gdb (first 15 characters).
  PosixBlockingPool(int threads, std::string name, Priority priority = Priority::kNormal);
  // Runs all queued work, also what that work queues, then joins the threads.
  // BLOCKS: as long as the work does.
  ~PosixBlockingPool() override;

  void Run(Task work) override;
  int width() const override;

  // Lets so much work run at once, as far as the system grants threads. A thread that is no longer
  // needed sleeps. REQUIRES: width > 0; not during destruction.
  void SetWidth(int width);
  // From now on, work that would have to wait widens the pool, up to `most`.
  void WidenOnDemand(int most);

 private:
  // False if the system grants no thread.
  bool AddThread() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Work();

  const std::string name_;
  const Priority priority_;
  mutable Mutex mu_;  // wakes threads when what it guards has changed
  std::deque<Task> queue_ ABSL_GUARDED_BY(mu_);
  int running_ ABSL_GUARDED_BY(mu_) = 0;  // pieces of work under way
  bool closing_ ABSL_GUARDED_BY(mu_) = false;
  int width_ ABSL_GUARDED_BY(mu_) = 0;  // at most as many as there are threads
  int most_ ABSL_GUARDED_BY(mu_) = 0;
  std::vector<pthread_t> threads_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
