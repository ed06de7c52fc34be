// client/login_network.h
//
// LoginNetwork: a Network whose connections to brokers have authenticated by SASL before their
// user gets them, so that clients that know nothing of logins work with a protected cluster:
//
//   Connect -> SaslHandshake -> SaslAuthenticate (one to three times) -> done(connection)
//
// A session is not renewed: the broker ends its connection, and the client makes a new one.
// Obtaining an OAuth token or a Kerberos ticket blocks the loop, so servers must not use those.
//
// Thread-compatible: owned by one loop, as the network below.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/guard.h"
#include "base/network.h"
#include "base/timer_id.h"
#include "client/sasl_credentials.h"

namespace quorate {
class EventLoop;
class SecretSource;
}  // namespace quorate

namespace quorate::sim {

class LoginNetwork final : public Network {
 public:
  // `loop`, `under` and `secrets` outlive it.
  LoginNetwork(EventLoop* loop, Network* under, SaslCredentials login, SecretSource* secrets);
  ~LoginNetwork() override;

  // As the network below: nobody is asked to log in.
  absl::StatusOr<std::unique_ptr<Listener>> Listen(const Endpoint& at,
                                                   AcceptHandler on_accept) override {
    return under_->Listen(at, std::move(on_accept));
  }
  // `timeout` is for the login as well.
  // ERRORS to `done`: as the network below; kUnauthenticated with the broker's words; kUnavailable
  // if the connection ends meanwhile, or the broker's answer is none.
  void Connect(const Endpoint& to, Micros timeout, ConnectHandler done) override;

 private:
  class Stream;
  // A connection during its login.
  struct Attempt {
    std::unique_ptr<Stream> stream;
    ConnectHandler done;
    TimerId timer = TimerId::kNone;
  };

  void LogIn(std::unique_ptr<Connection> under, const std::string& host, MonoTime until,
             ConnectHandler done);
  void Finish(uint64_t id, const absl::Status& outcome);

  EventLoop* const loop_;
  Network* const under_;
  const SaslCredentials login_;
  SecretSource* const secrets_;
  uint64_t last_attempt_ = 0;
  std::map<uint64_t, Attempt> attempts_;
  Guard guard_;
};

}  // namespace quorate::sim
