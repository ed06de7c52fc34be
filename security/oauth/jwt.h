// security/oauth/jwt.h
//
// Validates a signed JSON Web Token: HEADER.CLAIMS.SIGNATURE, each in base64url.
//
// Pure. No error quotes a token. Source: RFC 7515, RFC 7519, RFC 8725 and KIP-768.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "security/oauth/oauth_settings.h"

namespace quorate {

// A well-formed token whose signature has not been verified.
struct SignedJwt {
  std::string_view text;  // the whole token, which outlives this
  std::string algorithm;  // RS, PS or ES, followed by 256, 384 or 512
  std::string key_id;     // may be empty
  std::string claims;
  std::string signature;
};

// The public keys of an issuer. Immutable, and so thread-safe.
class KeySet {
 public:
  virtual ~KeySet() = default;
  // ERRORS: kNotFound: a newer set may have the key. kUnauthenticated: the signature is invalid.
  virtual absl::Status Verify(const SignedJwt& jwt) const = 0;
};

// Whom a token authenticates, and until when.
struct JwtIdentity {
  std::string subject;
  WallMillis expiry_ms = 0;
};

// ENSURES: now < expiry_ms + rules.clock_skew, and expiry_ms is before the year 10000.
// ERRORS: as KeySet::Verify; kUnauthenticated with the reason.
absl::StatusOr<JwtIdentity> ValidateJwt(std::string_view token, const KeySet& keys,
                                        const JwtRules& rules, WallMillis now);

// The expiry that a token claims, for the client that holds it; nullopt for an opaque token.
std::optional<WallMillis> UnverifiedExpiryOf(std::string_view token);

}  // namespace quorate
