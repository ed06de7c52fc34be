#include "broker/net/upload.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace quorate {
namespace {

constexpr size_t kMinUploadStep = 16 << 10;
// A request with one batch of the default maximum size needs one step.
constexpr size_t kMaxUploadStep = 1280 << 10;

}  // namespace

Upload::Upload(RequestMemory* memory, size_t size, size_t received, MonoTime now)
    : memory_(memory),
      size_(size),
      taken_(received),
      period_start_(now),
      received_before_period_(received) {
  QCHECK_LT(received, size);
  memory_->TakeForUpload(taken_);
}

void Upload::MaybeExtend() {
  QCHECK_LT(taken_, size_);
  size_t step = size_ - taken_;
  if (memory_->used() < memory_->limit()) {
    step = std::min(step, kMaxUploadStep);
    // Memory that is getting scarce goes only to a client that has shown that it sends.
    if (memory_->used() + step > memory_->limit() / 2)
      step = std::min(step, std::max(taken_, kMinUploadStep));
  } else if (memory_->BeginOverdraft(size_)) {
    has_overdraft_ = true;
  } else {
    return;
  }
  taken_ += step;
  memory_->TakeForUpload(step);
}

void Upload::Complete() {
  if (std::exchange(is_complete_, true)) return;
  memory_->EndUpload(taken_);
  if (has_overdraft_) memory_->EndOverdraft(size_);
}

void Upload::Release() {
  Complete();
  memory_->Release(std::exchange(taken_, 0));
}

void Upload::RestartPeriod(size_t received, MonoTime now) {
  period_start_ = now;
  received_before_period_ = received;
}

bool Upload::HoldsUpOthers(size_t received, MonoTime now, Micros longest) {
  QCHECK(now >= period_end());
  // A loop that stood still has not read what the client sent meanwhile.
  const bool was_read = now < period_end() + kPeriod / 2;
  const bool is_slow = received - received_before_period_ < kMinBytesPerPeriod;
  time_read_ += kPeriod;
  RestartPeriod(received, now);
  return was_read && memory_->is_crowded() && (is_slow || time_read_ >= longest);
}

}  // namespace quorate
