// base/fiber.h
//
// A fiber is a function with a stack of its own. It can suspend itself, so sequential code can wait
// for a response on an event loop without blocking the loop.
#pragma once

#include <ucontext.h>

#include "base/task.h"

namespace quorate {

// Thread-compatible: it runs on the thread that calls Resume.
class Fiber {
 public:
  explicit Fiber(Task body);
  // REQUIRES: finished().
  ~Fiber();
  Fiber(const Fiber&) = delete;
  Fiber& operator=(const Fiber&) = delete;

  // Runs the body until it suspends or returns. REQUIRES: not running, and not finished.
  void Resume();
  // Returns at the next Resume. REQUIRES: called by the body.
  void Suspend();
  bool finished() const { return body_ == nullptr; }

 private:
  static void Enter();

  Task body_;
  void* const stack_;
  bool running_ = false;
  ucontext_t own_;
  ucontext_t caller_;
};

}  // namespace quorate
