#include "chaos/runner/output_lines.h"

#include "absl/strings/ascii.h"
#include "base/printable.h"

namespace quorate {

std::string OutputLines::Add(std::string_view bytes) {
  std::string shown;
  for (const char c : bytes) {
    if (c == '\n' || line_.size() == kMaxLineBytes) shown += EndLine();
    if (c != '\n') line_ += c;
  }
  return shown;
}

std::string OutputLines::EndRun(bool has_crashed) {
  std::string shown = line_.empty() ? "" : EndLine();
  if (left_out_ > 0)
    shown += prefix_ + "(" + Counted(std::exchange(left_out_, 0), "repeated line") + " left out)\n";
  last_of_ended_run_ = std::exchange(last_, "");
  has_crashed_ |= has_crashed;
  return shown;
}

std::string OutputLines::EndLine() {
  const std::string line = std::exchange(line_, "");
  if (!absl::StripAsciiWhitespace(line).empty()) last_ = line;
  if (has_crashed_ && printed_.contains(line)) {
    ++left_out_;
    return "";
  }
  if (printed_.size() < kMaxRemembered) printed_.insert(line);
  return prefix_ + line + "\n";
}

}  // namespace quorate
