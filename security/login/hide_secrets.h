// security/login/hide_secrets.h
//
// Keeps secrets out of messages that repeat what a user has typed.
//
// Pure.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

// True if the value of a property or a JAAS option of this name may be a secret.
bool IsSecretKey(std::string_view key);

// True if the value of another setting has a key or a URL's password in it, or has swallowed the
// line of a secret.
bool HoldsSecret(std::string_view value);

// Replaces the value of each such `key=value` in `message`, and PEM private keys.
std::string HideSecrets(std::string message);

}  // namespace quorate
