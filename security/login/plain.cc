#include "security/login/plain.h"

#include <openssl/crypto.h>

#include "absl/status/status.h"
#include "base/printable.h"

namespace quorate {

std::string FormatPlain(const PlainLogin& login) {
  return std::string(1, '\0') + login.user + '\0' + login.password;
}

absl::StatusOr<PlainLogin> ParsePlain(std::string_view message) {
  const size_t acting_end = message.find('\0');
  const size_t user_end = message.find('\0', acting_end + 1);
  if (acting_end == std::string_view::npos || user_end == std::string_view::npos ||
      message.find('\0', user_end + 1) != std::string_view::npos || !IsUtf8(message)) {
    return absl::InvalidArgumentError("this is no message of PLAIN");
  }
  const std::string_view acting = message.substr(0, acting_end);
  const std::string_view user = message.substr(acting_end + 1, user_end - acting_end - 1);
  const std::string_view password = message.substr(user_end + 1);
  if (user.empty()) return absl::InvalidArgumentError("the user name is empty");
  if (password.empty()) return absl::InvalidArgumentError("the password is empty");
  if (!acting.empty() && acting != user) {
    return absl::InvalidArgumentError("the authorization ID differs from the user name");
  }
  return PlainLogin{std::string(user), std::string(password)};
}

bool IsSamePassword(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace quorate
