// broker/auth/logins.h
//
// Logins leads the clients of a broker through their logins:
//
//   SaslHandshake ----> Begin(connection, "SCRAM-SHA-256")
//   SaslAuthenticate -> Take(connection, token) --> answer ... --> answer, and who it is
//
// Passwords are compared on the pool: it takes milliseconds, so that nobody can try many.
//
// Thread-compatible: owned by the broker's loop. Each call is answered once, never within it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/blocking_pool.h"
#include "base/guard.h"
#include "broker/auth/login_settings.h"
#include "broker/net/frame_handler.h"
#include "metadata/metadata_image.h"
#include "security/login/password.h"
#include "security/login/scram.h"

namespace quorate {

class Audit;
class EventLoop;

class Logins {
 public:
  struct Env {
    EventLoop* loop = nullptr;
    BlockingPool* pool = nullptr;
    SecretSource* secrets = nullptr;
    // Whose users count now.
    std::function<ImagePtr()> image;
    // Of a listener, by its name; null: it asks for no login. What it points to stays.
    std::function<const LoginSettings*(const std::string& listener)> settings;
    // The same on all brokers and at all times: see CredentialOfNobody.
    std::string disguise;
    Audit* audit = nullptr;  // hears how logins end; may be null
  };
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
  };
  using Done = absl::AnyInvocable<void(absl::StatusOr<Step>)>;
  // Takes the client's next token.
  // ERRORS to `done`: kUnauthenticated: no such user or another password, which of them is not
  // said; kInvalidArgument: no such token; kFailedPrecondition: no login was begun. The login has
  // failed then, and the connection can begin no other.
  void Take(std::shared_ptr<const ConnectionInfo> connection, std::string token, Done done);

  // The connection is gone.
  void Forget(uint64_t connection) { exchanges_.erase(connection); }

 private:
  struct Exchange {
    std::string mechanism;
    std::optional<ScramServer> scram;           // else PLAIN
    std::string user;                           // whom the client named, if there is such a user
    std::optional<ScramCredential> credential;  // with which SCRAM began
    bool failed = false;
    bool busy = false;  // the pool compares a password
  };

  void TakePlain(const std::shared_ptr<const ConnectionInfo>& connection, std::string_view token,
                 Done done);
  // `user` has logged in. REQUIRES: the connection's login was begun.
  // ERRORS: kUnauthenticated.
  absl::StatusOr<Step> Finish(const ConnectionInfo& connection, std::string user,
                              std::string answer);
  // The login on this connection has failed, and no other can begin there; `done` hears it later.
  void Refuse(const ConnectionInfo& connection, Done done, absl::Status why);
  void Answer(const ConnectionInfo& connection, Done done, absl::StatusOr<Step> step);

  const Env env_;
  std::map<uint64_t, Exchange> exchanges_;  // by connection
  Guard guard_;
};

}  // namespace quorate
