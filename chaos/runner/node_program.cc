#include "chaos/runner/node_program.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"
#include "cluster/child_process.h"

namespace quorate {

absl::Status NodeProgram::Check() const {
  if (access(path_.c_str(), X_OK) == 0 && !PosixFileSystem().IsDirectory(path_))
    return absl::OkStatus();
  return absl::InvalidArgumentError("--node-program: " + Printable(path_) +
                                    " is not an executable file");
}

absl::Status NodeProgram::Call(NodeId node, const std::string& action) {
  // Until the call has succeeded, the node may be in any state.
  if (action != "resume") owed_[node] = action == "pause" ? "resume" : "start";
  ChildProcess process({path_, std::to_string(node.value()), action}, /*log_path=*/"");
  absl::Status status = process.Start();
  if (status.ok()) {
    const std::string how = process.WaitOrKill(kTimeoutMs);
    if (!process.has_succeeded()) {
      status = absl::FailedPreconditionError(
          absl::StrFormat("%s %d %s: %s", ShellWord(path_), node.value(), action, how));
    }
  }
  failure_.Update(status);
  const bool stays_away = action == "halt" || action == "stop" || action == "pause" ||
                          (action == "resume" && owed_.contains(node) && owed_.at(node) != action);
  if (status.ok() && !stays_away) owed_.erase(node);
  return status;
}

absl::Status NodeProgram::Run(NodeId node, const std::string& action) {
  constexpr std::array<std::string_view, 7> kActions = {"kill",    "halt",  "stop",  "start",
                                                        "restart", "pause", "resume"};
  if (std::ranges::count(kActions, action) == 0)
    return absl::InvalidArgumentError(action + " needs a cluster that this command starts itself");
  const MutexLock lock(&mu_);
  return Call(node, action);
}

absl::Status NodeProgram::BringNodesBack() {
  const MutexLock lock(&mu_);
  std::vector<std::string> failed;
  for (const auto& [node, action] : std::map(owed_)) {
    const absl::Status status = Call(node, action);
    if (!status.ok()) failed.emplace_back(status.message());
  }
  owed_.clear();
  return failed.empty() ? absl::OkStatus()
                        : absl::FailedPreconditionError(absl::StrJoin(failed, "; "));
}

absl::Status NodeProgram::failure() const {
  const MutexLock lock(&mu_);
  return failure_;
}

}  // namespace quorate
