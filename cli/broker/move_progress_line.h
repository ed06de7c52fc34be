// cli/broker/move_progress_line.h
//
// ProgressLine tells on stderr how far moves are: on a terminal in one line that changes and is
// taken away at the end, else in a new line every 10 s.
//
// Thread-compatible.
#pragma once

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <string>

#include "base/posix/posix_clock.h"
#include "cli/terminal/table.h"

namespace quorate {

class ProgressLine {
 public:
  ~ProgressLine() {
    if (on_terminal_ && has_shown_) std::fputs("\r\033[K", stderr);
  }

  void Show(const std::string& line) {
    const MonoTime now = clock_.Now();
    if (!on_terminal_ && now - shown_ < std::chrono::seconds(10)) return;
    shown_ = now;
    has_shown_ = true;
    const size_t width = std::max<size_t>(TerminalWidth(), 60) - 1;
    std::fputs((on_terminal_ ? "\r\033[K" + line.substr(0, width) : line + "\n").c_str(), stderr);
  }

 private:
  const bool on_terminal_ = isatty(STDERR_FILENO) != 0;
  const PosixClock clock_;
  MonoTime shown_ = clock_.Now();
  bool has_shown_ = false;
};

}  // namespace quorate
