// client/blocking/testing/server_thread.h
//
// ServerThread: a loop on a thread of its own, and its network, for servers that a test asks.
//
// What is made for the loop is made before Start, and destroyed after StopAndJoin.
#pragma once

#include "base/posix/loop_thread.h"
#include "base/posix/posix_blocking_pool.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_network.h"

namespace quorate {

class ServerThread {
 public:
  void Start() { thread_.Start(); }
  void StopAndJoin() { thread_.StopAndJoin(); }
  PosixEventLoop* loop() { return thread_.loop(); }
  PosixNetwork* network() { return &network_; }

 private:
  const PosixClock clock_;
  LoopThread thread_{"test-server", &clock_};
  PosixBlockingPool pool_{1, "test-names"};
  PosixNetwork network_{thread_.loop(), &pool_};
};

}  // namespace quorate
