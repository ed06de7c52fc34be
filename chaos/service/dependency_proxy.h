// chaos/service/dependency_proxy.h
//
// DependencyProxy relays TCP connections to a database or another service that an application
// depends on. It knows no protocol: a call is what a client sends before the next response.
//
// Thread-compatible: owned by one loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/network.h"

namespace quorate {
class EventLoop;
}

namespace quorate::chaos {

// Decides what happens to the calls. Called on the proxies' loop.
class DependencyDirector {
 public:
  // The views last as long as the function that gets them.
  struct Call {
    std::string_view dependency;
    std::string_view service;  // empty: the only one, or unknown
    std::string_view bytes;    // the first that have arrived
  };
  enum class Fate {
    kPass,
    kClose,   // the connection closes, and the call never arrives
    kDoomed,  // the call arrives; its response closes the connection, and OnDoomedResponse follows
    kHang,    // the call never arrives, and the connection closes after HangTime
  };

  virtual ~DependencyDirector() = default;
  // While it is not, connections close at their next activity.
  virtual bool IsReachable(std::string_view dependency) = 0;
  // What the client gets in place of the dependency's response. Empty: OnCall decides.
  virtual std::string ErrorFor(const Call& /*call*/) { return ""; }
  virtual Fate OnCall(const Call& call) = 0;
  virtual Micros HangTime() { return Micros(0); }
  // Also if the connection closes without a response.
  virtual void OnDoomedResponse() = 0;
};

// One listener on loopback, for one dependency.
class DependencyProxy {
 public:
  // All pointers outlive the proxy.
  struct Env {
    EventLoop* loop = nullptr;
    Network* network = nullptr;
    DependencyDirector* director = nullptr;
    // The service that has a connection, by the ports of its two ends. May be empty.
    std::function<std::string(int client_port, int proxy_port)> service_of = nullptr;
  };

  DependencyProxy(Env env, std::string name, Endpoint target);
  ~DependencyProxy();

  // ERRORS: as Network::Listen.
  absl::Status Start();
  // REQUIRES: Start has succeeded.
  const Endpoint& local() const { return listener_->local(); }
  // Why the last attempt to reach the dependency failed; OK if it did not.
  const absl::Status& connect_error() const { return connect_error_; }

 private:
  class Relay;

  void Accept(std::unique_ptr<Connection> client);

  const Env env_;
  const std::string name_;
  const Endpoint target_;
  absl::Status connect_error_;
  uint64_t last_relay_ = 0;
  std::map<uint64_t, std::unique_ptr<Relay>> relays_;
  std::unique_ptr<Listener> listener_;
  Guard guard_;
};

}  // namespace quorate::chaos
