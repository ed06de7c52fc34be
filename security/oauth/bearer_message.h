// security/oauth/bearer_message.h
//
// The client's message of SASL OAUTHBEARER, with ^A for the byte 1:
//
//   n,[a=AUTHORIZATION ID],^Aauth=Bearer TOKEN^A[KEY=VALUE^A...]^A
//
// Pure. Source: RFC 7628, section 3.1; KIP-342.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace quorate {

inline constexpr std::string_view kOAuthBearer = "OAUTHBEARER";
// The client's response to the server's error document.
inline constexpr std::string_view kBearerErrorAcknowledgement = "\x01";

using SaslExtensions = std::map<std::string, std::string>;

// What the server uses of the message; it ignores extensions.
struct BearerMessage {
  std::string token;             // a secret
  std::string authorization_id;  // may be empty
};

std::string FormatBearerMessage(std::string_view token, const SaslExtensions& extensions = {});
// ERRORS: kInvalidArgument, which quotes nothing of `message`.
absl::StatusOr<BearerMessage> ParseBearerMessage(std::string_view message);

}  // namespace quorate
