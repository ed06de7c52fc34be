// broker/auth/password_check.h
//
// PasswordCheck: whether a password that came as it is, by PLAIN or to the console, is that of a
// user. Users of the settings come first, then those of the cluster. The password has to match
// each SCRAM credential that is not superseded, so an earlier password never passes.
//
// A value: it is made on a loop, and may be used on any thread.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "broker/auth/login_settings.h"
#include "metadata/metadata_image.h"
#include "security/login/scram.h"

namespace quorate {

// It does not tell the client which of the two is wrong.
inline constexpr const char* kInvalidPasswordMessage =
    "Authentication failed: Invalid username or password";

class PasswordCheck {
 public:
  // `now`: the cluster's time. `disguise`: see CredentialOfNobody.
  PasswordCheck(std::string_view user, const LoginSettings& settings, const MetadataImage& image,
                WallMillis now, const std::string& disguise);

  bool user_exists() const { return user_exists_; }
  // Takes milliseconds for a user of the cluster, and as long for one who does not exist.
  bool Passes(std::string_view password) const;

 private:
  bool user_exists_ = true;
  std::optional<std::string> listed_;  // the password in the settings
  std::map<ScramMechanism, ScramCredential> credentials_;
};

}  // namespace quorate
