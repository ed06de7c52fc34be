#include "client/sasl_exchange.h"

#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/strings/str_join.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "security/login/plain.h"

namespace quorate {

SaslExchange::SaslExchange(SaslCredentials credentials, std::string host, SecretSource& secrets)
    : credentials_(std::move(credentials)), host_(std::move(host)) {
  if (const auto scram = ScramMechanismOf(credentials_.mechanism)) {
    scram_.emplace(*scram, credentials_.user, credentials_.password, NewNonce(secrets));
    if (credentials_.options.is_delegation_token) scram_->UseDelegationToken();
  }
}

SaslExchange::SaslExchange(std::string mechanism, ScramClient scram)
    : credentials_{std::move(mechanism)}, scram_(std::move(scram)) {}

kafka::SaslHandshakeRequest SaslExchange::Handshake() const {
  kafka::SaslHandshakeRequest request;
  request.mechanism = credentials_.mechanism;
  return request;
}

absl::Status SaslExchange::Handle(const kafka::SaslHandshakeResponse& response) {
  QCHECK(step_ == Step::kHandshake);
  step_ = Step::kFailed;
  if (response.error_code == 0) {
    Q_ASSIGN_OR_RETURN(token_, FirstToken());
    step_ = Step::kFirstToken;
    return absl::OkStatus();
  }
  if (response.mechanisms.empty()) return absl::UnauthenticatedError("the listener has no SASL");
  return absl::UnauthenticatedError("the listener does not enable " + credentials_.mechanism +
                                    "; set sasl.mechanism to " +
                                    absl::StrJoin(response.mechanisms, " or "));
}

absl::StatusOr<std::string> SaslExchange::FirstToken() {
  const auto& [mechanism, user, password, options] = credentials_;
  if (scram_) return scram_->First();
  if (mechanism == "PLAIN") return FormatPlain({user, password});
  if (mechanism == kOAuthBearer) {
    if (options.bearer_tokens == nullptr)
      return absl::UnauthenticatedError(kNoTokenEndpointMessage);
    Q_ASSIGN_OR_RETURN(const BearerToken token, options.bearer_tokens->Get(host_));
    return FormatBearerMessage(token.value, token.extensions);
  }
  if (mechanism != kGssapi)
    return absl::UnauthenticatedError("this client does not support the mechanism " + mechanism);
  Q_ASSIGN_OR_RETURN(auto context,
                     NewKerberosInitiator(options.kerberos, options.kerberos_service, host_));
  return gssapi_.emplace(std::move(context)).Evaluate("");
}

kafka::SaslAuthenticateRequest SaslExchange::NextRequest() const {
  kafka::SaslAuthenticateRequest request;
  request.auth_bytes = SharedBytes::FromString(token_);
  return request;
}

absl::Status SaslExchange::Handle(const kafka::SaslAuthenticateResponse& response) {
  const Step step = std::exchange(step_, Step::kFailed);
  QCHECK(step == Step::kFirstToken || step == Step::kLaterToken);
  const bool is_bearer = credentials_.mechanism == kOAuthBearer;
  if (is_bearer && step == Step::kLaterToken) {
    return absl::UnauthenticatedError(
        "the broker rejected the OAuth token, and its log has the reason: " +
        response.error_message.value_or("invalid_token"));
  }
  if (response.error_code != 0) {
    return absl::UnauthenticatedError(response.error_message.value_or("credentials rejected"));
  }
  const std::string_view challenge = response.auth_bytes.view();
  if (scram_ && step == Step::kFirstToken) {
    Q_ASSIGN_OR_RETURN(token_, scram_->Final(challenge));
  } else if (gssapi_ && !gssapi_->done()) {
    Q_ASSIGN_OR_RETURN(token_, gssapi_->Evaluate(std::string(challenge)));
  } else if (is_bearer && !challenge.empty()) {
    token_ = kBearerErrorAcknowledgement;
  } else {
    if (scram_) Q_RETURN_IF_ERROR(scram_->Check(challenge));
    step_ = Step::kDone;
    return absl::OkStatus();
  }
  step_ = Step::kLaterToken;
  return absl::OkStatus();
}

}  // namespace quorate
