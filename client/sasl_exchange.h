// client/sasl_exchange.h
//
// SaslExchange decides what a client sends to authenticate by PLAIN or SCRAM. The caller does the
// I/O, and passes each response to Handle:
//
//   Handshake --> Handle --> until done(): NextRequest --> Handle    (PLAIN once, SCRAM twice)
//
// Pure. Source: KIP-152.
#pragma once

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "proto/kafka/messages/sasl_authenticate.h"
#include "proto/kafka/messages/sasl_handshake.h"
#include "security/login/password.h"
#include "security/login/scram.h"

namespace quorate {

// The client's side of one authentication. It cannot be used after an error.
class SaslExchange {
 public:
  // `mechanism` is "PLAIN", "SCRAM-SHA-256" or "SCRAM-SHA-512". `secrets` provides the nonce.
  SaslExchange(std::string mechanism, const std::string& user, const std::string& password,
               SecretSource& secrets);
  SaslExchange(std::string mechanism, ScramClient scram);

  kafka::SaslHandshakeRequest Handshake() const;
  // REQUIRES: it is the first response. ERRORS: kUnauthenticated: the mechanism is not enabled.
  absl::Status Handle(const kafka::SaslHandshakeResponse& response);

  kafka::SaslAuthenticateRequest NextRequest() const;
  // REQUIRES: the handshake succeeded, and not done().
  // ERRORS: kUnauthenticated with the broker's message; as ScramClient::Final and Check.
  absl::Status Handle(const kafka::SaslAuthenticateResponse& response);

  bool done() const { return step_ == Step::kDone; }

 private:
  enum class Step { kHandshake, kFirstToken, kProof, kDone, kFailed };

  const std::string mechanism_;
  std::optional<ScramClient> scram_;  // nullopt for PLAIN
  std::string token_;                 // of the next request
  Step step_ = Step::kHandshake;
};

}  // namespace quorate
