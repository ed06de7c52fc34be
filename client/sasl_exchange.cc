#include "client/sasl_exchange.h"

#include <utility>

#include "absl/strings/str_join.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "security/login/plain.h"

namespace quorate {

SaslExchange::SaslExchange(std::string mechanism, const std::string& user,
                           const std::string& password, SecretSource& secrets)
    : mechanism_(std::move(mechanism)) {
  if (const auto scram = ScramMechanismOf(mechanism_)) {
    scram_.emplace(*scram, user, password, NewNonce(secrets));
  }
  token_ = scram_ ? scram_->First() : FormatPlain({user, password});
}

SaslExchange::SaslExchange(std::string mechanism, ScramClient scram)
    : mechanism_(std::move(mechanism)), scram_(std::move(scram)), token_(scram_->First()) {}

kafka::SaslHandshakeRequest SaslExchange::Handshake() const {
  kafka::SaslHandshakeRequest request;
  request.mechanism = mechanism_;
  return request;
}

absl::Status SaslExchange::Handle(const kafka::SaslHandshakeResponse& response) {
  QCHECK(step_ == Step::kHandshake);
  step_ = response.error_code == 0 ? Step::kFirstToken : Step::kFailed;
  if (response.error_code == 0) return absl::OkStatus();
  if (response.mechanisms.empty()) return absl::UnauthenticatedError("the listener has no SASL");
  return absl::UnauthenticatedError("the listener does not enable " + mechanism_ +
                                    "; set sasl.mechanism to " +
                                    absl::StrJoin(response.mechanisms, " or "));
}

kafka::SaslAuthenticateRequest SaslExchange::NextRequest() const {
  kafka::SaslAuthenticateRequest request;
  request.auth_bytes = SharedBytes::FromString(token_);
  return request;
}

absl::Status SaslExchange::Handle(const kafka::SaslAuthenticateResponse& response) {
  const Step step = std::exchange(step_, Step::kFailed);
  QCHECK(step == Step::kFirstToken || step == Step::kProof);
  if (response.error_code != 0) {
    return absl::UnauthenticatedError(response.error_message.value_or("credentials rejected"));
  }
  if (scram_ && step == Step::kFirstToken) {
    Q_ASSIGN_OR_RETURN(token_, scram_->Final(response.auth_bytes.view()));
    step_ = Step::kProof;
    return absl::OkStatus();
  }
  if (scram_) Q_RETURN_IF_ERROR(scram_->Check(response.auth_bytes.view()));
  step_ = Step::kDone;
  return absl::OkStatus();
}

}  // namespace quorate
