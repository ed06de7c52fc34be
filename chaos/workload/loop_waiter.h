// chaos/workload/loop_waiter.h
//
// LoopWaiter lets another thread have things done on a loop, and wait for what comes of them.
//
// Thread-safe. REQUIRES: the loop runs while a call lasts, and the caller is not on it.
#pragma once

#include <functional>
#include <string>

#include "absl/functional/function_ref.h"
#include "base/clock.h"

namespace quorate {
class EventLoop;
}

namespace quorate::sim {

class LoopWaiter {
 public:
  explicit LoopWaiter(EventLoop* loop) : loop_(loop) {}

  // BLOCKS: until `work` has run on the loop.
  void Run(absl::FunctionRef<void()> work);
  // Calls `missing` on the loop again and again until it says nothing, or `patience` is over.
  // Returns what it said last. BLOCKS: as long as that takes.
  std::string Await(const std::function<std::string()>& missing, Micros patience);

 private:
  EventLoop* const loop_;
};

}  // namespace quorate::sim
