// chaos/runner/output_lines.h
//
// Prepares the output of an application under test for the terminal. Each line gets a prefix that
// tells it from the test's own. An application that crashes often prints the same stack trace each
// time, so after its first crash, the lines that it has printed before are left out.
//
// Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace quorate {

// See the top of this file.
class OutputLines {
 public:
  static constexpr size_t kMaxLineBytes = 4000;   // A longer line is wrapped.
  static constexpr size_t kMaxRemembered = 1000;  // Later lines are shown every time.

  explicit OutputLines(std::string prefix) : prefix_(std::move(prefix)) {}

  // These return whole lines to print.
  std::string Add(std::string_view bytes);
  // The application has exited on its own; `has_crashed`: with an error.
  std::string EndRun(bool has_crashed);

  // The last line that is not blank, of the run that ended last.
  const std::string& last_line() const { return last_of_ended_run_; }

 private:
  std::string EndLine();

  const std::string prefix_;
  std::string line_;  // incomplete
  std::string last_;
  std::string last_of_ended_run_;
  std::set<std::string> printed_;
  bool has_crashed_ = false;
  int64_t left_out_ = 0;  // since the last EndRun
};

}  // namespace quorate
