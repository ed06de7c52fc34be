// chaos/runner/program_ends.h
//
// ProgramEnds counts how often a program under test has ended by itself, and tells whether it fails
// in the same way each time.
//
// A value.
#pragma once

#include <cstdint>
#include <string>

#include "absl/strings/str_format.h"

namespace quorate {

// How ChildProcess tells of a program that has ended well.
inline constexpr char kProgramSucceeded[] = "exited with 0";

class ProgramEnds {
 public:
  // `how`: as ChildProcess tells it.
  void Add(const std::string& how) { same_ = ++count_ == 1 || how == same_ ? how : ""; }
  int64_t count() const { return count_; }

  // "the application failed on its own 5 times (exited with 1)", if it always ended in that way;
  // else empty. Runs that the test ended do not count.
  std::string Failure(const std::string& who = "the application") const {
    if (count_ < 2 || same_.empty() || same_ == kProgramSucceeded) return "";
    return absl::StrFormat("%s failed on its own %d times (%s)", who, count_, same_);
  }

 private:
  int64_t count_ = 0;
  std::string same_;  // how it has ended each time; empty: in different ways
};

}  // namespace quorate
