// broker/auth/scram_mechanism.h
//
// SCRAM for stored users, and for delegation tokens (KIP-48). A token's password is not stored, so
// the pool derives its credential at the first use.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "absl/status/status.h"
#include "base/guard.h"
#include "broker/auth/sasl_mechanism.h"
#include "security/login/scram.h"

namespace quorate {

// Derived credentials, by mechanism, token ID and password. It is emptied when it is full.
using TokenCredentialCache =
    std::map<std::tuple<ScramMechanism, std::string, std::string>, ScramCredential>;

// One SCRAM authentication. It looks the credential up at both steps, because a client may wait
// between them while it is revoked.
class ScramSaslMechanism final : public SaslMechanism {
 public:
  // `env` and `cache` outlive this object.
  ScramSaslMechanism(const SaslEnv& env, ScramMechanism mechanism, TokenCredentialCache* cache)
      : env_(env), mechanism_(mechanism), cache_(cache) {}

  void Evaluate(std::string message, Done done) override;

 private:
  void EvaluateFirst(std::string message, Done done);
  SaslOutcome EvaluateFinal(const std::string& message);
  // Looks up the user or token that the client has named.
  void LookUp();
  SaslOutcome Reject(const absl::Status& error) const;

  const SaslEnv& env_;
  const ScramMechanism mechanism_;
  TokenCredentialCache* const cache_;
  std::optional<ScramServer> server_;
  // The results of LookUp. A token has no credential unless that is cached.
  std::optional<ScramCredential> credential_;
  std::optional<TokenCredential> token_;
  std::string principal_;
  Guard guard_;
};

}  // namespace quorate
