#include "cli/chaos/status_line.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <string_view>

#include "absl/strings/str_format.h"

namespace quorate {
namespace {

constexpr char kSaveCursor[] = "\0337";
constexpr char kRestoreCursor[] = "\0338";

// One write, so that a child's output cannot come between the parts.
void WriteToTerminal(const std::string& text) { std::fputs(text.c_str(), stderr); }

}  // namespace

void StatusLine::Show(const std::string& text) {
  const char* const terminal = std::getenv("TERM");
  winsize size{};
  if (ioctl(STDERR_FILENO, TIOCGWINSZ, &size) != 0 ||
      (terminal != nullptr && std::string_view(terminal) == "dumb")) {
    return;
  }
  if (size.ws_row < 2 || size.ws_col < 2)
    size = {.ws_row = 24, .ws_col = 80, .ws_xpixel = 0, .ws_ypixel = 0};
  if (size.ws_row == row_ && text == shown_) return;
  std::string output;
  // The index and the step up make room if the cursor is in the last row.
  if (size.ws_row != row_) {
    output =
        absl::StrFormat("\033D%s\033[1;%dr%s\033[1A", kSaveCursor, size.ws_row - 1, kRestoreCursor);
  }
  row_ = size.ws_row;
  shown_ = text;
  WriteToTerminal(absl::StrFormat("%s%s\033[%d;1H\033[2K\033[7m%s\033[0m%s", output, kSaveCursor,
                                  row_, text.substr(0, size.ws_col - 1U), kRestoreCursor));
}

void StatusLine::Clear() {
  if (row_ == 0) return;
  WriteToTerminal(
      absl::StrFormat("%s\033[r\033[%d;1H\033[2K%s", kSaveCursor, row_, kRestoreCursor));
  row_ = 0;
}

}  // namespace quorate
