// security/login/scram_user.h
//
// A user with what checks his password, and the text that Kafka's storage tool takes for one:
//
//   SCRAM-SHA-256=[name=alice,password=secret]
//   SCRAM-SHA-512=[name=bob,iterations=8192,salt="BASE64",saltedpassword="BASE64"]
//
// Pure, but for drawing a salt.
// Source: KIP-900.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "security/login/password.h"
#include "security/login/scram.h"

namespace quorate {

struct ScramUser {
  std::string name;  // UTF-8, not empty
  ScramMechanism mechanism = ScramMechanism::kSha256;
  ScramCredential credential;
};

// With a new salt and the least iterations. Slow.
// ERRORS: kInvalidArgument: the name or the password is empty, or the name is not UTF-8.
absl::StatusOr<ScramUser> MakeScramUser(const std::string& name, ScramMechanism mechanism,
                                        std::string_view password, SecretSource& secrets);

// A value in double quotes may have commas. Slow.
// ERRORS: kInvalidArgument, which repeats no part of `text`: any part may be of a password.
absl::StatusOr<ScramUser> ParseScramUser(std::string_view text, SecretSource& secrets);

}  // namespace quorate
