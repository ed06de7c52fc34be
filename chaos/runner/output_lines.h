// chaos/runner/output_lines.h
//
// Prepares the output of an application under test for the terminal. Each line gets a prefix that
// tells it from the test's own. An application that crashes often prints the same stack trace each
// time, so after its first crash, the lines that it has printed before are left out. It also keeps
// all lines with their times, for the report.
//
// Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/clock.h"

namespace quorate {

// See the top of this file.
class OutputLines {
 public:
  static constexpr size_t kMaxLineBytes = 4000;      // A longer line is wrapped.
  static constexpr size_t kMaxRemembered = 1000;     // Later lines are shown every time.
  static constexpr size_t kMaxKeptBytes = 64 << 20;  // Beyond that, the oldest lines are dropped.
  // A brief one shows so many lines in each period, so that the test's own stay in view.
  static constexpr int kBriefLines = 5;
  static constexpr Micros kBriefPeriod = Millis(10'000);

  explicit OutputLines(std::string prefix, bool is_brief = false)
      : prefix_(std::move(prefix)), is_brief_(is_brief) {}

  // The time of the lines that follow.
  void SetTime(MonoTime now) { now_ = now; }
  // The lines just before and after `at`, without secrets, each with its time since `begin`.
  std::string Around(MonoTime at, MonoTime begin) const;

  // These return whole lines to print.
  std::string Add(std::string_view bytes);
  // The application has exited on its own; `has_crashed`: with an error.
  std::string EndRun(bool has_crashed);

  // The last line that is not blank, of the run that ended last.
  const std::string& last_line() const { return last_of_ended_run_; }

 private:
  std::string EndLine();

  const std::string prefix_;
  const bool is_brief_;
  MonoTime now_;
  MonoTime period_end_;
  int in_period_ = 0;  // lines
  std::deque<std::pair<MonoTime, std::string>> kept_;
  size_t kept_bytes_ = 0;
  std::string line_;  // incomplete
  std::string last_;
  std::string last_of_ended_run_;
  std::set<std::string> printed_;
  bool has_crashed_ = false;
  int64_t left_out_ = 0;  // since the last EndRun
};

}  // namespace quorate
