#include "broker/auth/oauth_mechanism.h"

#include <utility>

#include "absl/status/status.h"
#include "base/status_macros.h"
#include "security/oauth/bearer_message.h"

namespace quorate {
namespace {

constexpr const char* kInvalidTokenDocument = R"({"status":"invalid_token"})";

// ERRORS: as ValidateJwt; kInvalidArgument if the message is at fault, and not its token.
absl::StatusOr<JwtIdentity> ValidateBearer(const std::string& message, const KeySet* keys,
                                           const JwtRules& rules, WallMillis now) {
  Q_ASSIGN_OR_RETURN(const BearerMessage bearer, ParseBearerMessage(message));
  if (keys == nullptr) return absl::NotFoundError("this node has no key set (JWKS) of the issuer");
  Q_ASSIGN_OR_RETURN(JwtIdentity identity, ValidateJwt(bearer.token, *keys, rules, now));
  if (!bearer.authorization_id.empty() && bearer.authorization_id != identity.subject)
    return absl::InvalidArgumentError("the authorization ID differs from the token's subject");
  return identity;
}

}  // namespace

void OAuthMechanism::Evaluate(std::string message, Done done) {
  message_ = std::move(message);
  done_ = std::move(done);
  Validate();
}

void OAuthMechanism::Validate() {
  tried_ = cache_.keys();
  env_.pool->RunThen(
      env_.loop,
      [message = message_, keys = tried_, rules = rules_, now = env_.loop->clock().WallNow()] {
        return ValidateBearer(message, keys.get(), rules, now);
      },
      guard_.Wrap(
          [this](const absl::StatusOr<JwtIdentity>& identity) { HandleValidated(identity); }));
}

void OAuthMechanism::HandleValidated(const absl::StatusOr<JwtIdentity>& identity) {
  if (!absl::IsNotFound(identity.status()) || std::exchange(has_refreshed_, true))
    return done_(OutcomeOf(identity));
  if (cache_.keys() != tried_) return Validate();  // A fetch has ended meanwhile.
  cache_.Refresh(guard_.Wrap([this, identity] {
    if (cache_.keys() == tried_) return done_(OutcomeOf(identity));
    Validate();
  }));
}

SaslOutcome OAuthMechanism::OutcomeOf(const absl::StatusOr<JwtIdentity>& identity) const {
  if (absl::IsInvalidArgument(identity.status())) return SaslOutcome::Rejection(identity.status());
  if (!identity.ok()) {
    return {.verdict = SaslOutcome::Verdict::kReject,
            .challenge = kInvalidTokenDocument,
            .error = absl::UnauthenticatedError(kInvalidTokenDocument),
            .reason = std::string(identity.status().message())};
  }
  Millis lifetime(identity->expiry_ms - env_.loop->clock().WallNow());
  // A token that passed only thanks to the clock skew is good for the rest of that allowance.
  if (lifetime <= Millis(0)) lifetime += rules_.clock_skew;
  return {.verdict = SaslOutcome::Verdict::kAccept,
          .challenge = "",
          .principal = "User:" + identity->subject,
          .lifetime = lifetime};
}

}  // namespace quorate
