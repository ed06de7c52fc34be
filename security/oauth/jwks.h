// security/oauth/jwks.h
//
// Reads a JSON Web Key Set, whose keys verify signatures with cjose.
//
// Thread-safe. Source: RFC 7517 and RFC 7518.
#pragma once

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "security/oauth/jwt.h"

namespace quorate {

// BLOCKS: the first time. ERRORS: kFailedPrecondition: the library is missing.
absl::Status LoadCjose();

// Keeps the RSA signing keys of 2048 to 8192 bits and those on P-256, P-384 and P-521.
// ERRORS: as LoadCjose; kInvalidArgument: `text` is malformed, or has only other keys.
absl::StatusOr<std::shared_ptr<const KeySet>> ParseJwks(const std::string& text);

}  // namespace quorate
