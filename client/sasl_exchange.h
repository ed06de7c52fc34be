// client/sasl_exchange.h
//
// SaslExchange decides what a client sends to authenticate. The caller talks to the broker,
// and passes each response to Handle:
//
//   Handshake --> Handle --> until done(): NextRequest --> Handle
//
// Pure for PLAIN and SCRAM. Source: KIP-152.
#pragma once

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "client/sasl_credentials.h"
#include "proto/kafka/messages/sasl_authenticate.h"
#include "proto/kafka/messages/sasl_handshake.h"
#include "security/kerberos/gssapi_exchange.h"
#include "security/login/password.h"
#include "security/login/scram.h"

namespace quorate {

// The client's side of one authentication. It cannot be used after an error.
class SaslExchange {
 public:
  // `host` is the broker's, for its Kerberos principal. `secrets` provides SCRAM's nonce.
  SaslExchange(SaslCredentials credentials, std::string host, SecretSource& secrets);
  SaslExchange(std::string mechanism, ScramClient scram);

  kafka::SaslHandshakeRequest Handshake() const;
  // REQUIRES: it is the first response.
  // BLOCKS: for the issuer or the KDC, if no token or ticket is cached.
  // ERRORS: kUnauthenticated: the mechanism is not enabled, or no credential can be obtained.
  absl::Status Handle(const kafka::SaslHandshakeResponse& response);

  kafka::SaslAuthenticateRequest NextRequest() const;
  // REQUIRES: the handshake succeeded, and not done().
  // ERRORS: kUnauthenticated with the broker's message; as ScramClient::Final and Check.
  absl::Status Handle(const kafka::SaslAuthenticateResponse& response);

  bool done() const { return step_ == Step::kDone; }

 private:
  enum class Step { kHandshake, kFirstToken, kLaterToken, kDone, kFailed };

  absl::StatusOr<std::string> FirstToken();

  SaslCredentials credentials_;
  std::string host_;
  // Each is set for its mechanism.
  std::optional<ScramClient> scram_;
  std::optional<GssapiClient> gssapi_;
  std::string token_;  // of the next request
  Step step_ = Step::kHandshake;
};

}  // namespace quorate
