// base/posix/child_process.h
//
// ChildProcess: one server process of a quickstart cluster.
//
// Composition root code: it uses the operating system directly.
#pragma once

#include <sys/types.h>

#include <array>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace quorate {

// A descriptor of any process, readable once that has ended; the caller closes it.
// ERRORS: kNotFound if it has ended already.
absl::StatusOr<int> OpenProcess(pid_t process);

// A child of this process. Thread-compatible. It is killed when this process dies, however that
// happens.
class ChildProcess {
 public:
  // `arguments[0]` is the program's path; its output is appended to `log_path`, or goes to this
  // process' standard error if that is empty.
  ChildProcess(std::vector<std::string> arguments, std::string log_path);
  ~ChildProcess();  // kills it if it runs
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  // Gives it these descriptors as its standard input, output and error. They stay the caller's.
  void SetStreams(std::array<int, 3> streams) { streams_ = streams; }

  // It cannot open the terminal, so a prompt fails instead of stopping it in the background.
  void DetachFromTerminal() { is_detached_ = true; }

  // `prepare`, unless it is empty, gets the pid before the program can do anything.
  // ERRORS: kFailedPrecondition if it runs; kInternal with errno's text; that of `prepare`, after
  // which the process has ended.
  absl::Status Start(const std::function<absl::Status(pid_t)>& prepare = {});

  bool running() const { return pid_ > 0; }
  pid_t pid() const { return pid_; }
  const std::string& log_path() const { return log_path_; }

  // Sends a signal; nothing happens if it does not run.
  void Signal(int signal_number);
  // The same to it and all that it started.
  void SignalAll(int signal_number);

  // Tells whether the process has ended; if so returns how ("exited with 1", "killed by signal 9")
  // once and running() turns false.
  std::optional<std::string> Reap();

  // Whether it had exited with 0 when Reap or WaitOrKill reported its end.
  bool has_succeeded() const { return has_succeeded_; }

  // Waits for the end, at most `timeout_ms`, then kills. Returns how it ended.
  std::string WaitOrKill(int timeout_ms);

 private:
  std::vector<std::string> arguments_;
  std::string log_path_;
  std::optional<std::array<int, 3>> streams_;
  bool is_detached_ = false;
  pid_t pid_ = -1;
  bool has_succeeded_ = false;
};

}  // namespace quorate
