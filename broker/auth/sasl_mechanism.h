// broker/auth/sasl_mechanism.h
//
// The interface between Logins and the server's side of each SASL mechanism. A mechanism decides
// who the client is. Logins applies what all share: sessions, delays and the audit log.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/blocking_pool.h"
#include "base/event_loop.h"
#include "broker/auth/login_settings.h"
#include "metadata/metadata_image.h"
#include "security/login/password.h"

namespace quorate {

class Audit;
class KeySets;

// What a delegation token authenticates with.
struct TokenCredential {
  std::string owner;     // the principal: "User:alice"
  std::string password;  // base64 of the HMAC, a secret
  Micros remaining;      // until the token expires; > 0
};

// What Logins and the mechanisms stand on. All pointers outlive them.
struct SaslEnv {
  EventLoop* loop = nullptr;
  BlockingPool* pool = nullptr;  // has at most one task for each connection
  SecretSource* secrets = nullptr;
  // Whose users count now.
  std::function<ImagePtr()> image;
  // Of a listener, by its name; null: it asks for no login. What it points to stays.
  std::function<const LoginSettings*(const std::string& listener)> settings;
  // The same on all brokers and at all times: see CredentialOfNobody.
  std::string disguise;
  Audit* audit = nullptr;  // hears how logins end; may be null
  // nullopt for an unknown or expired token. May be empty: there are no tokens.
  std::function<std::optional<TokenCredential>(std::string_view token_id)> find_token = nullptr;
  KeySets* key_sets = nullptr;  // may be null if no listener enables OAUTHBEARER
};

// The result of one message of the client.
struct SaslOutcome {
  enum class Verdict { kContinue, kAccept, kReject };

  static SaslOutcome Rejection(absl::Status error, std::string reason, std::string principal = "") {
    return {.verdict = Verdict::kReject,
            .principal = std::move(principal),
            .error = std::move(error),
            .reason = std::move(reason)};
  }
  // A rejection whose reason the client may know.
  static SaslOutcome Rejection(const absl::Status& error) {
    return Rejection(error, std::string(error.message()));
  }

  Verdict verdict = Verdict::kContinue;
  // For the client. With kReject, `error` follows once the client has acknowledged it.
  std::optional<std::string> challenge = {};
  std::string principal = {};           // with kReject, set only if that user exists
  std::optional<Micros> lifetime = {};  // of the credential, if it expires
  bool by_token = false;
  absl::Status error = {};  // for the client: kUnauthenticated or kInvalidArgument
  std::string reason = {};  // for the log; never contains a credential
};

// The server's side of one authentication. Thread-compatible: owned by the broker's loop.
class SaslMechanism {
 public:
  using Done = absl::AnyInvocable<void(SaslOutcome)>;

  virtual ~SaslMechanism() = default;
  // Calls `done` on the loop, possibly within the call. Destroying the mechanism may drop `done`.
  // REQUIRES: all earlier calls have ended with kContinue.
  virtual void Evaluate(std::string message, Done done) = 0;
};

}  // namespace quorate
