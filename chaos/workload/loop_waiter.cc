#include "chaos/workload/loop_waiter.h"

#include <chrono>

#include "base/event_loop.h"
#include "base/mutex.h"

namespace quorate::sim {
namespace {

constexpr Micros kLookPause = std::chrono::milliseconds(20);

// Set once, by the loop.
class Done {
 public:
  void Set() {
    const MutexLock lock(&mu_);
    set_ = true;
    mu_.WakeOne();
  }
  void Wait() {
    const MutexLock lock(&mu_);
    while (!set_) mu_.Wait();
  }

 private:
  Mutex mu_;
  bool set_ ABSL_GUARDED_BY(mu_) = false;
};

}  // namespace

void LoopWaiter::Run(absl::FunctionRef<void()> work) {
  Done done;
  loop_->Post([&] {
    work();
    done.Set();
  });
  done.Wait();
}

std::string LoopWaiter::Await(const std::function<std::string()>& missing, Micros patience) {
  Done done;
  std::string said;
  const MonoTime end = loop_->Now() + patience;
  const std::function<void()> look = [&] {
    said = missing();
    if (said.empty() || loop_->Now() >= end) return done.Set();
    loop_->RunAfter(kLookPause, [&look] { look(); });
  };
  loop_->Post([&look] { look(); });
  done.Wait();
  return said;
}

}  // namespace quorate::sim
