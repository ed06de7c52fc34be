#include "base/fiber.h"

#include <sys/mman.h>

#include <utility>

#include "base/check.h"

namespace quorate {
namespace {

constexpr size_t kFiberStackBytes = 1 << 20;  // only the pages in use take memory
constexpr size_t kFiberGuardBytes = 64 << 10;
thread_local Fiber* resumed_fiber = nullptr;  // makecontext cannot pass a pointer

}  // namespace

Fiber::Fiber(Task body)
    : body_(std::move(body)),
      stack_(mmap(nullptr, kFiberStackBytes, PROT_READ | PROT_WRITE,
                  MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0)) {
  QCHECK(stack_ != MAP_FAILED);
  QCHECK_EQ(mprotect(stack_, kFiberGuardBytes, PROT_NONE), 0);
  QCHECK_EQ(getcontext(&own_), 0);
  own_.uc_stack = {.ss_sp = stack_, .ss_flags = 0, .ss_size = kFiberStackBytes};
  own_.uc_link = &caller_;
  makecontext(&own_, &Enter, 0);
}

Fiber::~Fiber() {
  QCHECK(finished());
  munmap(stack_, kFiberStackBytes);
}

void Fiber::Enter() {
  Fiber* const fiber = resumed_fiber;
  fiber->body_();
  fiber->body_ = nullptr;
}

void Fiber::Resume() {
  QCHECK(!running_);
  QCHECK(!finished());
  running_ = true;
  resumed_fiber = this;
  QCHECK_EQ(swapcontext(&caller_, &own_), 0);
  running_ = false;
}

void Fiber::Suspend() {
  QCHECK(running_);
  QCHECK_EQ(swapcontext(&own_, &caller_), 0);
}

}  // namespace quorate
