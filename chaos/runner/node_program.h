// chaos/runner/node_program.h
//
// NodeProgram calls the user's program that stops and starts the nodes of a cluster, as
// `PROGRAM NODE ACTION`, and remembers which nodes it still has to bring back.
//
// Composition root code. Thread-safe; calls BLOCK, and run one at a time.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "base/ids.h"
#include "base/mutex.h"

namespace quorate {

// See the top of this file.
class NodeProgram {
 public:
  // A broker with many partitions takes minutes to recover its logs.
  static constexpr int kTimeoutMs = 30 * 60 * 1000;

  explicit NodeProgram(std::string path) : path_(std::move(path)) {}

  // ERRORS: kInvalidArgument unless it is an executable file.
  absl::Status Check() const;
  // `action` is kill, halt, stop, start, restart, pause or resume.
  // ERRORS: kInvalidArgument for another one; kFailedPrecondition if the program fails.
  absl::Status Run(NodeId node, const std::string& action);
  // Starts or resumes each node that a call has left down or paused, or may have.
  // ERRORS: kFailedPrecondition, naming the calls that failed.
  absl::Status BringNodesBack();
  // Of the first call that failed.
  absl::Status failure() const;

 private:
  absl::Status Call(NodeId node, const std::string& action) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const std::string path_;
  mutable Mutex mu_;
  std::map<NodeId, std::string> owed_ ABSL_GUARDED_BY(mu_);  // the action that brings it back
  absl::Status failure_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
