// base/posix/piped_process.h
//
// PipedProcess is a shell command whose standard input this process writes. It shares this
// process's terminal and process group, as a pager has to.
//
// While it runs, this process ignores SIGPIPE, and leaves Ctrl-C to the command: otherwise the
// user's shell and the command would both read the terminal.
//
// Thread-compatible; calls BLOCK. At most one may exist at a time.
#pragma once

#include <signal.h>
#include <sys/types.h>

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace quorate {

class PipedProcess {
 public:
  // Runs `command` with /bin/sh. ERRORS: kInternal with errno's text.
  static absl::StatusOr<std::unique_ptr<PipedProcess>> Start(const std::string& command);
  // Calls Finish.
  ~PipedProcess();
  PipedProcess(const PipedProcess&) = delete;
  PipedProcess& operator=(const PipedProcess&) = delete;

  // Returns false if the command no longer reads its input.
  bool Write(std::string_view bytes);

  // Ends the input, waits for the command, and returns its exit code, or 128 plus the signal that
  // killed it. Later calls return the same code.
  int Finish();

 private:
  PipedProcess(pid_t pid, int input);

  const pid_t pid_;
  int input_;  // -1 after Finish
  int exit_code_ = 0;
  struct sigaction earlier_sigint_ = {};
  struct sigaction earlier_sigpipe_ = {};
};

}  // namespace quorate
