#include "broker/auth/password_check.h"

#include <utility>

#include "metadata/users.h"
#include "security/login/plain.h"

namespace quorate {

PasswordCheck::PasswordCheck(std::string_view user, const LoginSettings& settings,
                             const MetadataImage& image, WallMillis now,
                             const std::string& disguise) {
  if (const auto listed = settings.plain_users.find(user); listed != settings.plain_users.end()) {
    listed_ = listed->second;
    return;
  }
  // Who has either credential has the password.
  for (const ScramMechanism one : kScramMechanisms) {
    if (std::optional<ScramCredential> found = FindCredential(image, user, one, now)) {
      mechanism_ = one;
      credential_ = *std::move(found);
      return;
    }
  }
  user_exists_ = false;
  credential_ = CredentialOfNobody(mechanism_, user, disguise);
}

bool PasswordCheck::Passes(std::string_view password) const {
  if (listed_) return IsSamePassword(*listed_, password);
  return IsPasswordOf(mechanism_, credential_, password) && user_exists_;
}

}  // namespace quorate
