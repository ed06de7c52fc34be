#include "broker/auth/plain_mechanism.h"

#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/auth/password_check.h"
#include "security/login/plain.h"

namespace quorate {

void PlainMechanism::Evaluate(std::string message, Done done) {
  const absl::StatusOr<PlainLogin> parsed = ParsePlain(message);
  if (!parsed.ok()) return done(SaslOutcome::Rejection(parsed.status()));
  PasswordCheck check(parsed->user, settings_, *env_.image(), env_.loop->clock().WallNow(),
                      env_.disguise);
  auto compare = [check = std::move(check), login = *parsed]() -> SaslOutcome {
    const std::string principal = "User:" + login.user;
    if (check.Passes(login.password))
      return {.verdict = SaslOutcome::Verdict::kAccept, .challenge = "", .principal = principal};
    const absl::Status error = absl::UnauthenticatedError(kInvalidPasswordMessage);
    return check.user_exists() ? SaslOutcome::Rejection(error, "wrong password", principal)
                               : SaslOutcome::Rejection(error, "no such user");
  };
  env_.pool->RunThen(env_.loop, std::move(compare), std::move(done));
}

}  // namespace quorate
