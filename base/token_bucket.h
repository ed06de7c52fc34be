// base/token_bucket.h
//
// A rate limit that can be overdrawn. The debt says how long its user has to wait.
//
// Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cmath>

#include "base/clock.h"

namespace quorate {

// Kafka's quota.window.num and quota.window.size.seconds.
struct QuotaWindow {
  int32_t samples = 11;
  Micros sample = std::chrono::seconds(1);

  double sample_seconds() const { return std::chrono::duration<double>(sample).count(); }
  double seconds() const { return samples * sample_seconds(); }
  Micros length() const { return Micros(std::llround(std::min(seconds(), 1e9) * 1e6)); }
};

// Tokens arrive at a rate, and up to one window's worth can be saved.
class TokenBucket {
 public:
  static constexpr Micros kMaxWait = std::chrono::minutes(10);

  // Adds the tokens earned until `now`, and continues at `rate` > 0 per second. The first call
  // grants those of `first_seconds`.
  void Refill(MonoTime now, double rate, const QuotaWindow& window, double first_seconds) {
    const double earned = is_used() ? TokensAt(now) : rate * first_seconds;
    tokens_ = std::min(earned, rate * window.seconds());
    if (tokens_ < 0 && rate < rate_) tokens_ *= rate / rate_;  // The wait does not grow.
    rate_ = rate;
    refilled_ = now;
  }
  void Take(double tokens) { tokens_ -= tokens; }
  void LimitDebt(double seconds) { tokens_ = std::max(tokens_, -rate_ * seconds); }

  // The time from the last refill until it holds `tokens`, at most kMaxWait.
  Micros WaitFor(double tokens) const {
    if (tokens_ >= tokens) return Micros(0);
    const double micros = std::ceil((tokens - tokens_) / rate_ * 1e6);
    return Micros(std::llround(std::min(micros, static_cast<double>(kMaxWait.count()))));
  }
  // Whether it is full and was not used for a window, so that forgetting it grants nothing.
  bool IsIdle(MonoTime now, const QuotaWindow& window) const {
    if (!is_used()) return true;
    const Micros unused = now - refilled_ - window.length();
    return unused >= kMaxWait || (unused >= Micros(0) && TokensAt(now) >= rate_ * window.seconds());
  }
  double tokens() const { return tokens_; }

 private:
  bool is_used() const { return rate_ > 0; }
  double TokensAt(MonoTime now) const {
    return tokens_ + rate_ * std::chrono::duration<double>(now - refilled_).count();
  }

  double tokens_ = 0;
  double rate_ = 0;
  MonoTime refilled_;
};

}  // namespace quorate
