// chaos/runner/node_program.h
//
// NodeProgram calls the user's program that stops and starts the nodes of a cluster, as
// `PROGRAM NODE ACTION`, and remembers which nodes it still has to bring back.
//
// Composition root code. Thread-safe; calls BLOCK, and run one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/ids.h"
#include "base/mutex.h"
#include "base/posix/child_process.h"
#include "base/posix/posix_clock.h"
#include "node/stop_signal.h"

namespace quorate {

// See the top of this file.
class NodeProgram {
 public:
  // A broker with many partitions takes minutes to recover its logs.
  static constexpr int kTimeoutMs = 30 * 60 * 1000;

  // After a stop signal, a call that injects a fault may take so much longer.
  static constexpr int kGraceMs = 30 * 1000;

  // `nodes` are all that it may be called for. `stop` outlives it, and `say` tells a person why the
  // end of the test takes long.
  NodeProgram(std::string path, std::set<NodeId> nodes, StopSignal& stop,
              std::function<void(const std::string&)> say)
      : path_(std::move(path)), nodes_(std::move(nodes)), stop_(stop), say_(std::move(say)) {}

  // ERRORS: kInvalidArgument unless it is an executable file.
  absl::Status Check() const;
  // `action` is kill, halt, stop, start, restart, pause or resume.
  // ERRORS: kInvalidArgument for another one, or another node; kFailedPrecondition if the program
  // fails.
  absl::Status Run(NodeId node, const std::string& action);
  // Starts or resumes each node that a call has left down or paused, or may have.
  // ERRORS: kFailedPrecondition, naming the calls that failed.
  absl::Status BringNodesBack();
  // Of the first call that failed.
  absl::Status failure() const;
  // A call that has succeeded, and should have taken its node away.
  struct Strike {
    NodeId node;
    std::string action;
    MonoTime begin;
    MonoTime end = MonoTime::Max();  // the node's `resume`, or its next such call
  };
  std::vector<Strike> strikes() const;

 private:
  absl::Status Call(NodeId node, const std::string& action) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // Returns how it has ended.
  std::string Await(ChildProcess& process, const std::string& call, bool is_fault) const;

  const std::string path_;
  const std::set<NodeId> nodes_;
  StopSignal& stop_;
  const std::function<void(const std::string&)> say_;
  const PosixClock clock_;
  mutable Mutex mu_;
  std::map<NodeId, std::string> owed_ ABSL_GUARDED_BY(mu_);  // the action that brings it back
  std::vector<Strike> strikes_ ABSL_GUARDED_BY(mu_);
  absl::Status failure_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
