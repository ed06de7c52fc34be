// chaos/runner/user_command.h
//
// Runs a shell command that a user has given in an option, with limits on its time and output.
// Record contents reach it on standard input, never through the shell.
//
// Composition root code; owned by one thread.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/posix/child_process.h"
#include "base/posix/posix_clock.h"
#include "chaos/runner/process_group_guard.h"
#include "cluster/kept_clusters.h"

namespace quorate {

// How a command has ended.
struct CommandOutcome {
  // Names the option, and quotes the output. kUnavailable: it has failed; kNotFound: there is no
  // such command; kDeadlineExceeded; kResourceExhausted: it printed more than 16 MiB.
  absl::Status status;
  std::string output;
  std::string errors;
};

// One call. Destroying it kills all that it has started.
class UserCommand {
 public:
  // What to run.
  struct Call {
    std::string option;  // "--match", for messages
    std::string command;
    std::string input = {};
    Millis timeout{10'000};
  };

  // It has the application's environment, with the address of `cluster`. ERRORS: kInternal.
  static absl::StatusOr<std::unique_ptr<UserCommand>> Start(const Call& call,
                                                            const KeptCluster& cluster);
  // Start and Wait. BLOCKS.
  static CommandOutcome Run(const Call& call, const KeptCluster& cluster);
  ~UserCommand();

  // Waits for at most `time`; nullopt: it still runs. REQUIRES: it has not returned an outcome yet.
  std::optional<CommandOutcome> Wait(Millis time);

 private:
  UserCommand(const Call& call, const KeptCluster& cluster);
  // Returns false above the limit.
  bool ReadOutputs();
  absl::Status Failure(absl::StatusCode code, const std::string& what) const;

  const PosixClock clock_;
  const std::string option_;
  const Millis timeout_;
  const MonoTime deadline_ = clock_.Now() + timeout_;
  ChildProcess process_;
  ProcessGroupGuard guard_;
  std::array<int, 3> watched_ = {-1, -1, -1};  // its output, its errors, and its end
  CommandOutcome outcome_;
};

// The standard output of --results-command. BLOCKS. ERRORS: as CommandOutcome.
absl::StatusOr<std::string> RunResultsCommand(const std::string& command,
                                              const KeptCluster& cluster,
                                              Millis timeout = Millis(10'000));

}  // namespace quorate
