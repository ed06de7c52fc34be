// broker/net/streams/stream_loops.h
//
// StreamLoops moves the socket and TLS work of busy connections off the data loop. Users of a
// wrapped Network notice nothing: their calls and callbacks stay on the data loop.
//
//   handler <-> RelayedConnection <- posts -> StreamPump <-> TLS <-> socket
//   \------- data loop --------/              \------- stream loop -------/
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/clock.h"
#include "base/network.h"

namespace quorate {

// Which loops there are, and which connections use them.
struct StreamLoopOptions {
  std::vector<EventLoop*> loops = {};  // outlive all connections
  // A connection moves to a stream loop once it has carried this much within one period, and back
  // after a period with less than half of it.
  size_t busy_bytes = 64 << 10;
  Micros period = std::chrono::seconds(1);
};

// Outlives the networks and connections that it has wrapped, except in their destruction.
class StreamLoops {
 public:
  // Each connection on a stream loop shares its slot, so the use count is the loop's load.
  struct Slot {
    EventLoop* loop = nullptr;
    std::vector<OutPiece> stale_response = {};  // only for the mutant respond-to-next-connection
  };

  StreamLoops(EventLoop* data_loop, StreamLoopOptions options);

  // Without stream loops, returns `network` itself. `network` belongs to the data loop.
  Network* Wrap(Network* network);

  // The loop with the fewest connections. REQUIRES: there is a stream loop.
  std::shared_ptr<Slot> Assign() const;
  // How many connections each stream loop has.
  std::vector<int64_t> Loads() const;

  EventLoop* data_loop() const { return data_loop_; }
  const StreamLoopOptions& options() const { return options_; }

 private:
  EventLoop* const data_loop_;
  const StreamLoopOptions options_;
  std::vector<std::shared_ptr<Slot>> slots_;
  std::vector<std::unique_ptr<Network>> networks_;
};

}  // namespace quorate
