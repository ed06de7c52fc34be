// base/posix/posix_blocking_pool.h
#pragma once

#include <deque>
#include <string>
#include <thread>
#include <vector>

#include "base/blocking_pool.h"
#include "base/mutex.h"

namespace quorate {

// A fixed number of threads that take work from one queue, oldest first. Made by composition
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

 private:
  void Work();

  Mutex mu_;  // wakes threads when what it guards has changed
  std::deque<Task> queue_ ABSL_GUARDED_BY(mu_);
  int running_ ABSL_GUARDED_BY(mu_) = 0;  // pieces of work under way
  bool closing_ ABSL_GUARDED_BY(mu_) = false;
  std::vector<std::thread> threads_;  // constant after construction
};

}  // namespace quorate
