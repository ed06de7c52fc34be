// chaos/runner/second_instance.h
//
// The instance of an application that takes over while the first is paused.
//
// Composition root code; owned by one thread.
#pragma once

#include <csignal>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/posix/child_process.h"
#include "chaos/runner/process_group_guard.h"

namespace quorate {

// A process that is never restarted. Destroying it shuts it down, with all that it started.
class SecondInstance {
 public:
  // As ChildProcess.
  SecondInstance(std::vector<std::string> arguments, std::string log_path)
      : process_(std::move(arguments), std::move(log_path)) {}
  ~SecondInstance() {
    process_.SignalAll(SIGTERM);
    process_.WaitOrKill(kExitTimeoutMs);
  }
  SecondInstance(const SecondInstance&) = delete;
  SecondInstance& operator=(const SecondInstance&) = delete;

  absl::Status Start() {
    absl::Status started = process_.Start();
    return started.ok() ? guard_.Guard(process_.pid()) : started;
  }
  // "exited with 1"; empty while it runs.
  const std::string& Ending() { return ending_ = process_.Reap().value_or(ending_); }

 private:
  static constexpr int kExitTimeoutMs = 2000;

  ChildProcess process_;
  ProcessGroupGuard guard_;
  std::string ending_;
};

}  // namespace quorate
