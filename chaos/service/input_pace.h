// chaos/service/input_pace.h
//
// InputPace spreads the inputs of `quorate chaos run` over its whole plan, so that each fault meets
// an application at work.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>

#include "base/clock.h"

namespace quorate::chaos {

// Endless inputs come at a fixed rate, and others at the one that uses them up with the plan.
class InputPace {
 public:
  static constexpr Millis kUsualPause{50};
  // Half the life of a rule.
  static constexpr Millis kLongestPause{1500};

  // `inputs`: all that there are.
  InputPace(int64_t inputs, MonoTime now) : inputs_(inputs), last_(now) {}

  // How many of the `unsent` inputs to send now. The plan has about `remaining` time left.
  int64_t TakeDue(MonoTime now, int64_t unsent, Micros remaining);
  // How many to send at once in place of `wanted`, so that enough remain.
  int64_t TakeBurst(int64_t wanted);
  // Why the inputs could not cover a plan that took this long; empty if they could.
  std::string Shortfall(Micros time) const;

 private:
  const int64_t inputs_;
  MonoTime last_;
  double due_ = 0;
  int64_t in_bursts_ = 0;
};

}  // namespace quorate::chaos
