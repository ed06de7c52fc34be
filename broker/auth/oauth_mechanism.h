// broker/auth/oauth_mechanism.h
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/guard.h"
#include "broker/auth/key_sets.h"
#include "broker/auth/sasl_mechanism.h"

namespace quorate {

// OAUTHBEARER (RFC 7628). It validates the token on the pool. A token with an unknown key waits for
// a newer key set, so that a key rotation fails no client.
class OAuthMechanism final : public SaslMechanism {
 public:
  // Both arguments outlive this object. REQUIRES: env.key_sets is set.
  OAuthMechanism(const SaslEnv& env, const OAuthSettings& settings)
      : env_(env), rules_(settings.rules), cache_(env.key_sets->For(settings.keys)) {}

  void Evaluate(std::string message, Done done) override;

 private:
  void Validate();
  void HandleValidated(const absl::StatusOr<JwtIdentity>& identity);
  SaslOutcome OutcomeOf(const absl::StatusOr<JwtIdentity>& identity) const;

  const SaslEnv& env_;
  const JwtRules& rules_;
  KeySetCache& cache_;
  std::string message_;
  Done done_;
  std::shared_ptr<const KeySet> tried_;  // by the last validation
  bool has_refreshed_ = false;
  Guard guard_;
};

}  // namespace quorate
