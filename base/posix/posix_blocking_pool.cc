#include "base/posix/posix_blocking_pool.h"

#include <pthread.h>

#include <utility>

#include "base/check.h"
#include "base/posix/scheduling.h"

namespace quorate {

PosixBlockingPool::PosixBlockingPool(int threads, std::string name, Priority priority) {
  QCHECK_GT(threads, 0);
  threads_.reserve(static_cast<size_t>(threads));
  for (int i = 0; i < threads; ++i) {
    threads_.emplace_back([this, priority] {
      if (priority == Priority::kLow) LowerThreadPriority();
      Work();
    });
    pthread_setname_np(threads_.back().native_handle(), name.substr(0, 15).c_str());
  }
}

PosixBlockingPool::~PosixBlockingPool() {
  {
    const MutexLock lock(&mu_);
    closing_ = true;
  }
  mu_.WakeAll();
  for (std::thread& thread : threads_) thread.join();
}

void PosixBlockingPool::Run(Task work) {
  {
    const MutexLock lock(&mu_);
    queue_.push_back(std::move(work));
  }
  mu_.WakeOne();
}

void PosixBlockingPool::Work() {
  mu_.Lock();
  while (true) {
    // Work under way may still queue more, so nobody leaves before it is done.
    while (queue_.empty() && !(closing_ && running_ == 0)) mu_.Wait();
    if (queue_.empty()) break;
    ++running_;
    Task work = std::move(queue_.front());
    queue_.pop_front();
    mu_.Unlock();
    std::move(work)();
    work = nullptr;  // What it holds is destroyed outside the lock.
    mu_.Lock();
    --running_;
    if (closing_ && running_ == 0) mu_.WakeAll();
  }
  mu_.Unlock();
}

}  // namespace quorate
