#include "cli/terminal/output.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/posix/own_binary.h"
#include "base/printable.h"
#include "cli/terminal/terminal.h"

namespace quorate {
namespace {

// errno of the first write that failed; 0 = none did.
int first_failure = 0;

void NoteFailure(int error) {
  if (first_failure == 0) first_failure = error != 0 ? error : EIO;
}

struct LastLine {
  LastLineTo stream = LastLineTo::kStdout;
  std::string text;  // empty: there is none
};

LastLine* PendingLastLine() {
  static LastLine* const line = new LastLine;
  return line;
}

void PrintLastLine() {
  const LastLine line = std::exchange(*PendingLastLine(), {});
  if (line.text.empty()) return;
  if (line.stream == LastLineTo::kStdout) return PrintLine(line.text);
  FlushOutput();
  SayOnStderr(line.text);
}

}  // namespace

void HoldStandardDescriptors(char** argv) {
  bool anew = false;
  // Opened the wrong way round, so that reading and writing fail as they would have.
  for (const auto& [descriptor, mode] :
       {std::pair(STDIN_FILENO, O_WRONLY), std::pair(STDOUT_FILENO, O_RDONLY),
        std::pair(STDERR_FILENO, O_WRONLY)}) {
    const int flags = fcntl(descriptor, F_GETFD);
    // What is closed by exec was not there when this process began.
    if (flags >= 0 && (flags & FD_CLOEXEC) == 0) continue;
    const int nothing = open("/dev/null", mode, 0);
    if (nothing != descriptor) {
      dup2(nothing, descriptor);
      close(nothing);
    }
    anew = true;
  }
  if (anew) execv(OwnBinary().c_str(), argv);
}

void Print(std::string_view text) {
  if (std::fwrite(text.data(), 1, text.size(), stdout) != text.size()) NoteFailure(errno);
}

void PrintLine(std::string_view text) {
  Print(text);
  if (std::putc('\n', stdout) == EOF) NoteFailure(errno);
}

void SayOnStderr(const std::string& line) { std::fputs((line + "\n").c_str(), stderr); }

bool FlushOutput() {
  if (std::fflush(stdout) != 0) NoteFailure(errno);
  // Others write to stdout too; that they lost something is known, but not why.
  if (std::ferror(stdout) != 0) NoteFailure(EIO);
  return first_failure == 0;
}

bool ReaderIsGone() {
  pollfd entry{STDOUT_FILENO, 0, 0};
  return poll(&entry, 1, 0) > 0 && (entry.revents & POLLERR) != 0;
}

void SetLastLine(LastLineTo stream, std::string line) {
  *PendingLastLine() = {stream, std::move(line)};
}

int FinishOutput(int exit_code) {
  PrintLastLine();
  if (FlushOutput()) return exit_code;
  if (first_failure == EPIPE) return kExitReaderGone;
  std::fputs(absl::StrFormat("error: output not written: %s\n", strerror(first_failure)).c_str(),
             stderr);
  return exit_code == kExitDone ? kExitFailed : exit_code;
}

Gaps* CommandGaps() {
  static Gaps* const gaps = new Gaps;
  return gaps;
}

int FinishGaps(int exit_code) {
  const Gaps gaps = std::exchange(*CommandGaps(), {});
  if (gaps.empty()) return exit_code;
  FlushOutput();
  for (const std::string& line : gaps) SayOnStderr("missing: " + Printable(line));
  return exit_code == kExitDone ? +kExitPartly : exit_code;
}

}  // namespace quorate
