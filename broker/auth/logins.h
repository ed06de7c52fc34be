// broker/auth/logins.h
//
// Logins leads the clients of a broker through their logins:
//
//   SaslHandshake ----> Begin(connection, "SCRAM-SHA-256")
//   SaslAuthenticate -> Take(connection, token) --> answer ... --> answer, and who it is
//
// A SaslMechanism evaluates the tokens, and does its slow work on the pool.
//
// Thread-compatible: owned by the broker's loop. Each call is answered once, never within it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/guard.h"
#include "broker/auth/login_settings.h"
#include "broker/auth/sasl_mechanism.h"
#include "broker/auth/scram_mechanism.h"
#include "broker/net/frame_handler.h"

namespace quorate {

class Logins {
 public:
  using Env = SaslEnv;
  explicit Logins(Env env) : env_(std::move(env)) {}

  // A login on this connection begins, or begins anew.
  // ERRORS: kFailedPrecondition: the listener asks for none, or a login here has failed.
  // kUnimplemented: it does not know the mechanism.
  absl::Status Begin(const ConnectionInfo& connection, const std::string& mechanism);
  // What the listener of `connection` knows.
  std::vector<std::string> MechanismsFor(const ConnectionInfo& connection) const;

  struct Step {
    std::string answer;  // the next token for the client; may be empty
    // Who the connection belongs to now; null: the login goes on.
    std::shared_ptr<const ConnectionInfo> identified;
    bool has_answer = true;  // GSSAPI ends without a token, which differs from an empty one
  };
  using Done = absl::AnyInvocable<void(absl::StatusOr<Step>)>;
  // Takes the client's next token.
  // ERRORS to `done`: kUnauthenticated: no such user or another password, which of them is not
  // said; kInvalidArgument: no such token; kFailedPrecondition: no login was begun. The login has
  // failed then, and the connection can begin no other.
  void Take(std::shared_ptr<const ConnectionInfo> connection, std::string token, Done done);

  // The connection is gone.
  void Forget(uint64_t connection);

 private:
  // The authentication in progress on one connection.
  struct Exchange {
    std::string name;  // of the mechanism
    std::unique_ptr<SaslMechanism> mechanism;
    Done pending;  // set while the mechanism evaluates a token
    bool failed = false;
    absl::Status deferred;  // a rejection that waits for the client's acknowledgement
  };

  // Null if the listener does not enable it.
  std::unique_ptr<SaslMechanism> NewMechanism(const LoginSettings& settings,
                                              const std::string& name);
  void HandleOutcome(const ConnectionInfo& connection, SaslOutcome outcome);
  // What the connection becomes, now that `outcome` has accepted it.
  std::shared_ptr<const ConnectionInfo> Identify(const ConnectionInfo& connection,
                                                 const std::string& mechanism,
                                                 const SaslOutcome& outcome) const;
  // No other login can begin on this connection. Only its first failure is logged.
  void MarkFailed(const ConnectionInfo& connection, Exchange& exchange,
                  const SaslOutcome& outcome) const;
  // Passes `why` to `done` after the listener's delay.
  void Refuse(const ConnectionInfo& connection, Done done, absl::Status why);

  const Env env_;
  TokenCredentialCache token_credentials_;
  std::map<uint64_t, Exchange> exchanges_;  // by connection
  Guard guard_;
};

}  // namespace quorate
