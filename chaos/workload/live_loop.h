// chaos/workload/live_loop.h
//
// LiveLoop is a thread for clients, with an event loop and a network whose connections have passed
// TLS and SASL.
//
// Composition root code. Made, used and destroyed by one other thread.
#pragma once

#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>

#include "base/posix/loop_thread.h"
#include "base/posix/posix_blocking_pool.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_network.h"
#include "client/login_network.h"
#include "security/login/password.h"
#include "security/tls/tls_context.h"

namespace quorate::sim {

// How the clients come into a protected cluster.
struct WorkloadAccess {
  std::shared_ptr<const TlsContext> tls;  // of a client; null: they speak no TLS
  std::optional<SaslCredentials> login;
};

// The loop runs from the construction on. Call Stop before destroying what belongs to it.
class LiveLoop {
 public:
  LiveLoop(const std::string& name, const WorkloadAccess& access);
  ~LiveLoop() { Stop(); }

  void Stop() { thread_.StopAndJoin(); }

  EventLoop& loop() { return *thread_.loop(); }
  Network& network() { return *top_; }
  // Returns the result of `work`, which runs on the loop. BLOCKS. REQUIRES: not on the loop.
  template <typename Work>
  auto Run(Work work) {
    std::packaged_task<decltype(work())()> task(std::move(work));
    auto result = task.get_future();
    loop().Post([task = std::move(task)]() mutable { task(); });
    return result.get();
  }
  // Runs `missing` again and again until it says nothing, or `patience` is over. Returns what it
  // said last.
  std::string Await(const std::function<std::string()>& missing, Micros patience);

 private:
  PosixClock clock_;
  LoopThread thread_;
  PosixBlockingPool pool_;  // looks up names
  PosixNetwork network_;
  OpenSslSecretSource secrets_;
  std::unique_ptr<Network> tls_;    // over network_; may be null
  std::unique_ptr<Network> login_;  // over both; may be null
  Network* top_ = &network_;
};

}  // namespace quorate::sim
