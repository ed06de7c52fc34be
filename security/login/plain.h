// security/login/plain.h
//
// The one message of SASL PLAIN (RFC 4616): [act for] NUL user NUL password.
//
// Pure.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace quorate {

struct PlainLogin {
  std::string user;
  std::string password;  // a secret
};

std::string FormatPlain(const PlainLogin& login);

// ERRORS: kInvalidArgument, without the password: no such message or none in UTF-8, an empty name
// or password, another name to act for than the user's.
absl::StatusOr<PlainLogin> ParsePlain(std::string_view message);

// Takes the same time wherever the two differ.
bool IsSamePassword(std::string_view a, std::string_view b);

}  // namespace quorate
