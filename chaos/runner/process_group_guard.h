// chaos/runner/process_group_guard.h
//
// A ChildProcess dies with its parent, but the processes that it has started do not.
//
// Composition root code; owned by one thread.
#pragma once

#include <fcntl.h>
#include <sys/types.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <utility>

#include "absl/status/status.h"

namespace quorate {

// Kills a process group when the guard is destroyed or this process ends, also by SIGKILL.
class ProcessGroupGuard {
 public:
  ProcessGroupGuard() = default;
  ~ProcessGroupGuard() { Close(); }
  ProcessGroupGuard(const ProcessGroupGuard&) = delete;
  ProcessGroupGuard& operator=(const ProcessGroupGuard&) = delete;

  // Kills the group that it has guarded so far. ERRORS: kInternal.
  absl::Status Guard(pid_t group) {
    Close();
    if (pipe2(ends_.data(), O_CLOEXEC) != 0)
      return absl::InternalError("cannot create a pipe for the application");
    // When one end of a pipe closes, Linux signals the owner of the other end.
    for (const int end : ends_) {
      fcntl(end, F_SETOWN, -group);
      fcntl(end, F_SETSIG, SIGKILL);
      fcntl(end, F_SETFL, O_ASYNC);
    }
    return absl::OkStatus();
  }

 private:
  void Close() {
    for (int& end : ends_) {
      if (end >= 0) close(std::exchange(end, -1));
    }
  }

  std::array<int, 2> ends_ = {-1, -1};
};

}  // namespace quorate
