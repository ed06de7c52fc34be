// raft/node_state.h
//
// NodeState is the state of a RaftNode. Only the node writes it; its parts read it before they
// begin something.
//
// Thread-compatible: owned by the Raft loop.
#pragma once

#include <cstdint>

#include "base/clock.h"
#include "base/ids.h"

namespace quorate {

// How often an operation is tried again that failed for lack of space or file descriptors.
inline constexpr Micros kStarvedRepeat = Millis(200);

struct NodeState {
  bool started = false;
  bool failed = false;  // on_fatal was or will be called, or the log is closed: nothing is stepped
  bool shutting_down = false;
  bool draining = false;    // steps are under way: inputs are only queued
  bool persisting = false;  // the core's newest state is on its way to the disk: inputs wait
  // The disk has no space, or the process no file descriptors: the node tries the core's last Ready
  // again and again, `persisting` stays true, and requests of peers are refused as if the node were
  // down.
  bool starved = false;
  // Committed records from this index on are not delivered yet (fork/commit_point.h).
  LogIndex released_end{INT64_MAX};

  // True if the node takes part in the quorum, and is not about to stop.
  bool stays() const { return started && !failed && !shutting_down; }
};

}  // namespace quorate
