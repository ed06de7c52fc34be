// base/blocking_pool.h
//
// BlockingPool runs what may block (fsync, cold reads, recovery) away from the loops. It owns
// nothing: work gets what it needs by value or shared pointer, and its result is posted back.
#pragma once

#include <memory>
#include <utility>

#include "base/task.h"

namespace quorate {

class EventLoop;

// Thread-safe. Bounded threads; the queue is bounded by its callers, each of which has at most a
// stated number of pieces of work outstanding (e.g. one fdatasync per log).
class BlockingPool {
 public:
  virtual ~BlockingPool() = default;

  // Runs `work` on some pool thread. Pieces of work may run at the same time and in any order.
  virtual void Run(Task work) = 0;

  // How many pieces of work can run at once now. A pool may widen while fsyncs are slow, so callers
  // that divide long work into jobs ask each time.
  static constexpr int kUsualWidth = 4;
  virtual int width() const { return kUsualWidth; }

  // Runs `work()` on the pool, then `done(result)` on `loop`. R must be movable, not void.
  // What `done` holds goes to `loop` whole, so it may own what only that loop may destroy.
  template <typename Work, typename Done>
  void RunThen(EventLoop* loop, Work work, Done done) {
    // Moving a lambda copies its const captures, and the copies would end on the pool's thread.
    auto boxed = std::make_unique<Done>(std::move(done));
    Run([loop, work = std::move(work), done = std::move(boxed)]() mutable {
      auto result = work();
      PostTo(loop, [done = std::move(done), result = std::move(result)]() mutable {
        (*done)(std::move(result));
      });
    });
  }

 private:
  static void PostTo(EventLoop* loop, Task task);
};

}  // namespace quorate
