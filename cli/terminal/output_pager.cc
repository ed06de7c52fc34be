#include "cli/terminal/output_pager.h"

#include <unistd.h>

#include <cstddef>
#include <cstdlib>
#include <utility>

#include "absl/status/statusor.h"
#include "cli/terminal/output.h"

namespace quorate {
namespace {

constexpr size_t kPagerBufferBytes = 8 << 10;
// The shell's exit codes for a command that it cannot execute, and for one that it cannot find.
constexpr int kShellCannotExecute = 126;
constexpr int kShellCannotFind = 127;

// Empty if there is to be no pager.
std::string PagerCommand() {
  if (isatty(STDOUT_FILENO) != 1) return "";
  if (const char* const chosen = std::getenv("PAGER")) return chosen;
  // less needs to move the cursor, and to read keys.
  const char* const type = std::getenv("TERM");
  if (type == nullptr || std::string_view(type) == "dumb") return "";
  if (tcgetpgrp(STDOUT_FILENO) != getpgrp()) return "";
  return "command -v less >/dev/null && exec less; exec cat";
}

}  // namespace

OutputPager::OutputPager(bool is_wanted) : command_(is_wanted ? PagerCommand() : "") {}

void OutputPager::PrintLine(std::string_view line) {
  if (command_.empty()) return quorate::PrintLine(line);
  buffer_.append(line).push_back('\n');
  if (buffer_.size() >= kPagerBufferBytes) Flush();
}

bool OutputPager::Flush() {
  if (command_.empty()) return FlushOutput();
  const std::string text = std::exchange(buffer_, "");
  if (text.empty() || has_quit_) return !has_quit_;
  if (process_ == nullptr) {
    FlushOutput();
    // With these options, less exits if the output fits one screen, and leaves it there.
    auto started = PipedProcess::Start("export LESS=\"${LESS-FRX}\"; " + command_);
    start_error_ = started.status();
    if (started.ok()) process_ = *std::move(started);
  }
  has_quit_ = process_ == nullptr || !process_->Write(text);
  return !has_quit_;
}

absl::Status OutputPager::Close() {
  Flush();
  if (process_ == nullptr) return start_error_;
  const int code = process_->Finish();
  if (code != kShellCannotExecute && code != kShellCannotFind) return absl::OkStatus();
  return absl::FailedPreconditionError("cannot run the pager '" + command_ +
                                       "': change $PAGER, or pass --no-pager");
}

}  // namespace quorate
