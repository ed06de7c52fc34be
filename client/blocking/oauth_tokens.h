// client/blocking/oauth_tokens.h
//
// Obtains a client's OAuth tokens from sasl.oauthbearer.token.endpoint.url: by the client
// credentials grant, or from a file. A granted token is reused for half of its lifetime, and up to
// its expiry while the issuer is down.
//
// Source: RFC 6749, section 4.4; KIP-768.
#pragma once

#include <memory>
#include <string_view>

#include "absl/status/statusor.h"
#include "client/blocking/client_settings.h"
#include "client/sasl_credentials.h"
#include "security/login/jaas.h"

namespace quorate {

// Reads Java's and librdkafka's keys, and the options of `module`. Returns null if no endpoint is
// set. It requests no token yet. `clock` outlives the source.
// BLOCKS: files. ERRORS: kInvalidArgument, naming the key.
absl::StatusOr<std::shared_ptr<BearerTokenSource>> BearerTokensOf(const ClientSettings& settings,
                                                                  const JaasModule& module,
                                                                  const Clock* clock);

// Whether BearerTokensOf reads this key.
bool IsOAuthClientKey(std::string_view key);

}  // namespace quorate
