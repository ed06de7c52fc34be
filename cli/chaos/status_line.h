// cli/chaos/status_line.h
//
// StatusLine keeps one line at the bottom of the terminal on standard error. All other output,
// including a child's prompts, scrolls above it. Without a terminal it does nothing.
//
// Owned by one thread.
#pragma once

#include <string>

namespace quorate {

// See the top of this file.
class StatusLine {
 public:
  StatusLine() = default;
  ~StatusLine() { Clear(); }
  StatusLine(const StatusLine&) = delete;
  StatusLine& operator=(const StatusLine&) = delete;

  // `text` is ASCII.
  void Show(const std::string& text);
  // Gives the row back.
  void Clear();

 private:
  int row_ = 0;  // that it has reserved; 0: none
  std::string shown_;
};

}  // namespace quorate
