// client/sasl_credentials.h
//
// What a client authenticates with. These values hold secrets, and nothing prints them.
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "security/kerberos/mit_kerberos.h"
#include "security/oauth/bearer_message.h"

namespace quorate {

// An OAuth access token.
struct BearerToken {
  std::string value;
  WallMillis expiry_ms = 0;
  SaslExtensions extensions = {};
};

// Supplies the current token of a client. Thread-safe.
class BearerTokenSource {
 public:
  virtual ~BearerTokenSource() = default;
  // `brokers` has host names of the cluster; only those of the first call count.
  // BLOCKS: when it needs a new token. ERRORS: kUnauthenticated with the reason.
  virtual absl::StatusOr<BearerToken> Get(const std::string& brokers) = 0;
};

inline constexpr const char* kNoTokenEndpointMessage =
    "OAUTHBEARER needs sasl.oauthbearer.token.endpoint.url";

// What some mechanisms need besides a user and a password.
struct SaslOptions {
  bool is_delegation_token = false;  // SCRAM: the user is a token ID, and the password its HMAC
  std::shared_ptr<BearerTokenSource> bearer_tokens = {};  // null: no endpoint is set
  KerberosIdentity kerberos = {};
  std::string kerberos_service = "kafka";
};

// A mechanism and its credentials.
struct SaslCredentials {
  std::string mechanism;
  std::string user = {};
  std::string password = {};
  SaslOptions options = {};
};

}  // namespace quorate
