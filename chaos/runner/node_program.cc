#include "chaos/runner/node_program.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"

namespace quorate {

absl::Status NodeProgram::Check() const {
  if (access(path_.c_str(), X_OK) == 0 && !PosixFileSystem().IsDirectory(path_))
    return absl::OkStatus();
  return absl::InvalidArgumentError("--node-program: " + Printable(path_) +
                                    " is not an executable file");
}

std::string NodeProgram::Await(ChildProcess& process, const std::string& call,
                               bool is_fault) const {
  constexpr int kPollMs = 20;
  StopSignal pause(StopSignal::Kind::kInternal);
  MonoTime deadline = clock_.Now() + Millis(kTimeoutMs);
  for (bool is_stopping = false; clock_.Now() < deadline; pause.Wait(kPollMs)) {
    if (const std::optional<std::string> how = process.Reap()) return *how;
    if (!stop_.Wait(0) || std::exchange(is_stopping, true)) continue;
    if (is_fault) deadline = std::min(deadline, clock_.Now() + Millis(kGraceMs));
    say_(is_fault ? absl::StrFormat("Waiting up to %d s for %s", kGraceMs / 1000, call)
                  : "Bringing a node back: " + call);
  }
  process.SignalAll(SIGKILL);
  process.WaitOrKill(/*timeout_ms=*/0);
  return "did not end in time";
}

absl::Status NodeProgram::Call(NodeId node, const std::string& action) {
  const bool is_fault = action != "start" && action != "resume";
  const MonoTime begin = clock_.Now();
  for (Strike& earlier : strikes_) {
    if (earlier.node == node && action != "start") earlier.end = std::min(earlier.end, begin);
  }
  // Until the call has succeeded, the node may be in any state.
  if (action != "resume") owed_[node] = action == "pause" ? "resume" : "start";
  ChildProcess process({path_, std::to_string(node.value()), action}, /*log_path=*/"");
  process.DetachFromTerminal();
  absl::Status status = process.Start();
  if (status.ok()) {
    const std::string call = absl::StrFormat("%s %d %s", ShellWord(path_), node.value(), action);
    const std::string how = Await(process, call, is_fault);
    if (!process.has_succeeded()) status = absl::FailedPreconditionError(call + ": " + how);
  }
  if (status.ok() && is_fault) strikes_.push_back({node, action, begin});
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
  if (!nodes_.contains(node))
    return absl::InvalidArgumentError(absl::StrFormat("the cluster has no node %d", node.value()));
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

std::vector<NodeProgram::Strike> NodeProgram::strikes() const {
  const MutexLock lock(&mu_);
  return strikes_;
}

absl::Status NodeProgram::failure() const {
  const MutexLock lock(&mu_);
  return failure_;
}

}  // namespace quorate
