// security/oauth/oauth_settings.h
//
// How a listener validates OAUTHBEARER tokens. These are values.
#pragma once

#include <compare>
#include <string>
#include <vector>

#include "base/clock.h"

namespace quorate {

// What the claims of a token must satisfy.
struct JwtRules {
  std::string issuer = {};                  // empty: any
  std::vector<std::string> audiences = {};  // the token must name one; empty: any
  std::string subject_claim = "sub";
  Millis clock_skew{30'000};
};

// Where the issuer publishes its keys, and how often they are fetched.
struct KeySetSettings {
  std::string url = {};
  std::string trusted_pem = {};  // the CAs of an https URL
  Millis refresh{3'600'000};
  Millis retry_backoff{100};
  Millis retry_backoff_max{10'000};

  auto operator<=>(const KeySetSettings&) const = default;
};

// The OAUTHBEARER settings of one listener.
struct OAuthSettings {
  JwtRules rules = {};
  KeySetSettings keys = {};
};

}  // namespace quorate
