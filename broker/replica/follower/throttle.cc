#include "broker/replica/follower/throttle.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/event_loop.h"

namespace quorate {
namespace {

// Time that was not used counts up to so much: a timer or an answer that is late costs no bytes.
constexpr Micros kCredit = Millis(100);
constexpr int64_t kPortionsASecond = 20;
constexpr int64_t kLeastPortion = 4 << 10;
constexpr int64_t kMostPortion = 1 << 20;

// Within ten years either way.
Micros FromSeconds(double seconds) {
  return Micros(static_cast<int64_t>(std::clamp(seconds, -3e8, 3e8) * 1e6));
}

}  // namespace

void Throttle::SetRate(int64_t rate) {
  rate = std::max<int64_t>(rate, 1);
  if (rate == rate_) return;
  const MonoTime now = loop_->Now();
  if (free_at_ > now) {
    const double owed = std::chrono::duration<double>(free_at_ - now).count();
    free_at_ = now + FromSeconds(owed * static_cast<double>(rate_) / static_cast<double>(rate));
  }
  rate_ = rate;
  Arm();
}

int32_t Throttle::portion() const {
  return static_cast<int32_t>(std::clamp(rate_ / kPortionsASecond, kLeastPortion, kMostPortion));
}

bool Throttle::is_free() const { return free_at_ <= loop_->Now(); }

void Throttle::Pay(int64_t bytes) {
  free_at_ = std::max(free_at_, loop_->Now() - kCredit) +
             FromSeconds(static_cast<double>(bytes) / static_cast<double>(rate_));
  if (bytes < 0) Arm();
}

void Throttle::WhenFree(Task task) {
  waiting_.push_back(std::move(task));
  if (!timer_.is_set()) Arm();
}

void Throttle::Arm() {
  if (waiting_.empty()) return timer_.Cancel();
  timer_.RunAt(std::max(free_at_, loop_->Now()), [this] {
    for (size_t left = waiting_.size(); left > 0 && is_free(); --left) {
      Task next = std::move(waiting_.front());
      waiting_.pop_front();
      next();
    }
    Arm();
  });
}

}  // namespace quorate
