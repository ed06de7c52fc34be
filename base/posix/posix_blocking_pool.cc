#include "base/posix/posix_blocking_pool.h"

#include <pthread.h>

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/posix/scheduling.h"

namespace quorate {

PosixBlockingPool::PosixBlockingPool(int threads, std::string name, Priority priority)
    : name_(std::move(name)), priority_(priority) {
  SetWidth(threads);
  QCHECK_EQ(PosixBlockingPool::width(), threads);
}

PosixBlockingPool::~PosixBlockingPool() {
  std::vector<pthread_t> threads;
  {
    const MutexLock lock(&mu_);
    closing_ = true;
    threads = threads_;
  }
  mu_.WakeAll();
  for (const pthread_t thread : threads) pthread_join(thread, nullptr);
}

int PosixBlockingPool::width() const {
  const MutexLock lock(&mu_);
  return width_;
}

void PosixBlockingPool::SetWidth(int width) {
  QCHECK_GT(width, 0);
  const MutexLock lock(&mu_);
  QCHECK(!closing_);
  while (std::ssize(threads_) < width && AddThread()) {
  }
  width_ = std::min(width, static_cast<int>(threads_.size()));
  mu_.WakeAll();
}

void PosixBlockingPool::WidenOnDemand(int most) {
  const MutexLock lock(&mu_);
  most_ = most;
}

bool PosixBlockingPool::AddThread() {
  const auto main = [](void* self) -> void* {
    auto* const pool = static_cast<PosixBlockingPool*>(self);
    if (pool->priority_ == Priority::kLow) LowerThreadPriority();
    pool->Work();
    return nullptr;
  };
  pthread_t thread{};
  if (pthread_create(&thread, nullptr, main, this) != 0) return false;
  pthread_setname_np(thread, name_.substr(0, 15).c_str());
  threads_.push_back(thread);
  return true;
}

void PosixBlockingPool::Run(Task work) {
  {
    const MutexLock lock(&mu_);
    queue_.push_back(std::move(work));
    const bool waits = running_ + std::ssize(queue_) > width_;
    if (waits && width_ < most_ && !closing_ && AddThread()) ++width_;
  }
  mu_.WakeOne();
}

void PosixBlockingPool::Work() {
  mu_.Lock();
  while (true) {
    // Work under way may still queue more, so nobody leaves before it is done.
    while ((queue_.empty() || running_ >= width_) && !(closing_ && running_ == 0)) mu_.Wait();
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
