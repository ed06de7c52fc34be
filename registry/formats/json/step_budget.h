// registry/formats/json/step_budget.h
//
// Bounds the time and the stack of one comparison or validation, which can otherwise be exponential
// in the size of a schema. A step is about as much work as a lookup in a map.
//
// Pure.
#pragma once

#include <cstddef>

#include "base/check.h"

namespace quorate::json_schema {

// Once exhausted, it stays so.
class StepBudget {
 public:
  explicit StepBudget(size_t steps) : left_(steps) {}

  bool is_exhausted() const { return left_ == 0; }

  // These return false if the budget is exhausted afterwards.
  bool Spend(size_t steps) {
    left_ -= steps < left_ ? steps : left_;
    return !is_exhausted();
  }
  bool SpendOnText(size_t bytes) { return Spend(1 + bytes / kBytesPerStep); }

  // Counts one level of recursion. If it returns true, the caller must call Leave.
  bool Enter() {
    if (depth_ == kMaxDepth) left_ = 0;
    if (!Spend(1)) return false;
    ++depth_;
    return true;
  }
  void Leave() {
    QCHECK_GT(depth_, 0);
    --depth_;
  }

 private:
  static constexpr size_t kBytesPerStep = 32;
  static constexpr int kMaxDepth = 800;

  size_t left_;
  int depth_ = 0;
};

}  // namespace quorate::json_schema
