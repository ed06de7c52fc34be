#include "broker/auth/scram_mechanism.h"

#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/auth/password_check.h"
#include "metadata/users.h"
#include "security/login/plain.h"

namespace quorate {
namespace {

constexpr size_t kCachedTokensMax = 1024;

bool KeepsKeysOf(const ScramCredential& now, const ScramCredential& used) {
  const auto counts = [&now](const std::string& key) {
    return key.empty() || key == now.stored_key || key == now.old_stored_key;
  };
  return counts(used.stored_key) && counts(used.old_stored_key);
}

}  // namespace

void ScramSaslMechanism::Evaluate(std::string message, Done done) {
  if (server_) return done(EvaluateFinal(message));
  EvaluateFirst(std::move(message), std::move(done));
}

void ScramSaslMechanism::LookUp() {
  const std::string& name = server_->user();
  if (!server_->by_token()) {
    credential_ = FindCredential(*env_.image(), name, mechanism_, env_.loop->clock().WallNow());
    if (credential_) principal_ = "User:" + name;
    return;
  }
  credential_.reset();
  if (env_.find_token) token_ = env_.find_token(name);
  if (!token_) return;
  principal_ = token_->owner;
  const auto cached = cache_->find({mechanism_, name, token_->password});
  if (cached != cache_->end()) credential_ = cached->second;
}

void ScramSaslMechanism::EvaluateFirst(std::string message, Done done) {
  const auto find = [this](std::string_view) {
    LookUp();
    return credential_;
  };
  server_.emplace(mechanism_, find, NewNonce(*env_.secrets), env_.disguise);
  absl::StatusOr<std::string> challenge = server_->Answer(message);
  if (!challenge.ok()) return done(Reject(challenge.status()));
  if (!token_ || credential_) return done({.challenge = *std::move(challenge)});
  // Start over once the token's credential is in the cache.
  env_.pool->RunThen(
      env_.loop,
      [mechanism = mechanism_, password = token_->password,
       salt = TokenSalt(mechanism_, server_->user(), env_.disguise)] {
        return CredentialOf(mechanism, password, salt, kLeastScramIterations);
      },
      guard_.Wrap([this, message = std::move(message),
                   done = std::move(done)](ScramCredential derived) mutable {
        if (cache_->size() >= kCachedTokensMax) cache_->clear();
        (*cache_)[{mechanism_, server_->user(), token_->password}] = std::move(derived);
        EvaluateFirst(std::move(message), std::move(done));
      }));
}

SaslOutcome ScramSaslMechanism::EvaluateFinal(const std::string& message) {
  absl::StatusOr<std::string> signature = server_->Answer(message);
  if (!signature.ok()) return Reject(signature.status());
  const ScramCredential used = *credential_;
  const std::optional<TokenCredential> used_token = token_;
  LookUp();
  const bool is_valid = used_token
                            ? token_ && IsSamePassword(token_->password, used_token->password)
                            : credential_ && KeepsKeysOf(*credential_, used);
  if (!is_valid) return Reject(absl::UnauthenticatedError(kInvalidPasswordMessage));
  return {.verdict = SaslOutcome::Verdict::kAccept,
          .challenge = *std::move(signature),
          .principal = principal_,
          .lifetime = token_ ? std::optional(token_->remaining) : std::nullopt,
          .by_token = token_.has_value()};
}

SaslOutcome ScramSaslMechanism::Reject(const absl::Status& error) const {
  std::string reason(error.message());
  if (absl::IsUnauthenticated(error) && server_->by_token()) {
    reason = token_ ? "wrong HMAC of a delegation token" : "unknown or expired delegation token";
    return SaslOutcome::Rejection(
        absl::UnauthenticatedError(
            "the delegation token is unknown or has expired, or its HMAC is wrong"),
        std::move(reason), principal_);
  }
  if (absl::IsUnauthenticated(error)) {
    reason = principal_.empty() ? "no such user" : "wrong password";
  }
  return SaslOutcome::Rejection(error, std::move(reason), principal_);
}

}  // namespace quorate
