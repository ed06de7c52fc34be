// security/tls/tls_network.h
//
// TlsNetwork: a Network whose streams are encrypted, over one whose streams are not. Listeners,
// fetchers and links use it as they use the other, and find in Connection::proof who is there.
//
// Loop-owned, as the network below.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "base/blocking_pool.h"
#include "base/guard.h"
#include "base/network.h"
#include "base/timer_id.h"
#include "security/tls/tls_connection.h"
#include "security/tls/tls_context.h"

namespace quorate {

class EventLoop;

class TlsNetwork final : public Network {
 public:
  struct Options {
    std::shared_ptr<const CurrentTls> server;  // of streams that are accepted; null: none are
    std::shared_ptr<const CurrentTls> client;  // of streams that begin here; null: none do
    BlockingPool* handshakes = nullptr;        // see TlsConnection::Options
    // Peers that speak no TLS are served, and called, without it.
    bool or_plain = false;
    // An accepted stream with a client certificate ends once `server` has changed.
    bool reverifies = false;
  };

  // `loop`, `under` and the pool outlive it.
  TlsNetwork(EventLoop* loop, Network* under, Options options);
  ~TlsNetwork() override;

  absl::StatusOr<std::unique_ptr<Listener>> Listen(const Endpoint& at,
                                                   AcceptHandler on_accept) override;
  // The connection is there once both sides agree.
  // ERRORS to `done`: as Network; kInvalidArgument: why they never will.
  void Connect(const Endpoint& to, Micros timeout, ConnectHandler done) override;

 private:
  // A connection on its way, from the handshake on.
  struct Attempt {
    Endpoint to;
    MonoTime until;
    std::unique_ptr<TlsConnection> connection;
    ConnectHandler done;
    TimerId timer = TimerId::kNone;
  };

  void Shake(const Endpoint& to, MonoTime until, std::unique_ptr<Connection> under,
             ConnectHandler done);
  void Finish(uint64_t id, const absl::Status& outcome);

  EventLoop* const loop_;
  Network* const under_;
  const Options options_;
  uint64_t last_attempt_ = 0;
  std::map<uint64_t, Attempt> attempts_;
  Guard guard_;
};

}  // namespace quorate
