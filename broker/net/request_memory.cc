#include "broker/net/request_memory.h"

#include <utility>

#include "base/event_loop.h"

namespace quorate {

void RequestMemory::EndUpload(size_t bytes) {
  QCHECK_LE(bytes, uploading_);
  uploading_ -= bytes;
}

bool RequestMemory::BeginOverdraft(size_t size) {
  if (full()) return false;
  if (size > reserve()) return !std::exchange(has_large_overdraft_, true);
  if (small_overdrafts_ + size > reserve()) return false;
  small_overdrafts_ += size;
  return true;
}

void RequestMemory::EndOverdraft(size_t size) {
  if (size > reserve()) {
    QCHECK(has_large_overdraft_);
    has_large_overdraft_ = false;
  } else {
    QCHECK_LE(size, small_overdrafts_);
    small_overdrafts_ -= size;
  }
  MaybeWake();
}

void RequestMemory::MaybeWake() {
  if (wake_posted_ || full() || waiters_.empty()) return;
  wake_posted_ = true;
  loop_->Post(guard_.Wrap([this] {
    wake_posted_ = false;
    // An upload that still cannot continue waits again.
    for (size_t left = waiters_.size(); left > 0 && !full(); --left) {
      Task next = std::move(waiters_.front());
      waiters_.pop_front();
      next();
    }
  }));
}

}  // namespace quorate
