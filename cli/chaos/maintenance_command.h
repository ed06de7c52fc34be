// cli/chaos/maintenance_command.h
//
// MaintenanceCommand runs the user's command as a shell would: it has the terminal, gets Ctrl-C
// from there, and may outlive this process. It is never sent a signal, because it may be in the
// middle of restarting a production broker.
//
// Composition root code; owned by one thread.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"

namespace quorate {

// See the top of this file.
class MaintenanceCommand {
 public:
  // REQUIRES: there is a word.
  explicit MaintenanceCommand(std::vector<std::string> words) : words_(std::move(words)) {}

  // Looks for the program. ERRORS: kNotFound, kPermissionDenied.
  absl::Status Find();
  // `keeps_stdout`: otherwise its output goes to standard error.
  // REQUIRES: Find has succeeded. ERRORS: kFailedPrecondition.
  absl::Status Start(bool keeps_stdout);
  // Returns whether it has ended.
  bool Poll();

  pid_t pid() const { return pid_; }
  // As a shell has it: 128 and the number, after a signal.
  std::optional<int> exit_code() const { return exit_code_; }

 private:
  const std::vector<std::string> words_;
  std::string path_;
  pid_t pid_ = -1;
  std::optional<int> exit_code_;
};

}  // namespace quorate
