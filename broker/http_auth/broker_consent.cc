#include "broker/http_auth/broker_consent.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {

void BrokerConsent::Check(const ImagePtr& image, const Visitor& visitor, Done done) {
  loop_->AssertOnLoop();
  QCHECK(visitor.has_logged_in());
  Round round{image, visitor, {}, false, std::move(done)};
  bool has_sasl = false;
  for (const auto& [id, broker] : image->brokers()) {
    has_sasl |= std::ranges::any_of(broker.listeners, [](const BrokerListener& listener) {
      return listener.security_protocol.starts_with("SASL");
    });
    if (!broker.fenced) round.left.push_back(id);
  }
  // As at a broker's console, every stored password works then.
  if (!has_sasl) return round.done(absl::OkStatus());
  const auto known = verdicts_.find(visitor.principal);
  if (known != verdicts_.end() && known->second.is_accepted &&
      loop_->Now() - known->second.at < kFresh)
    return round.done(absl::OkStatus());
  AskNext(std::move(round));
}

void BrokerConsent::AskNext(Round round) {
  if (round.left.empty()) {
    if (round.was_refused) verdicts_[round.visitor.principal] = {false, loop_->Now()};
    return round.done(LastVerdictOn(round.visitor));
  }
  const ImagePtr image = round.image;
  const Visitor visitor = round.visitor;
  const BrokerImage* const broker = image->FindBroker(round.left.back());
  QCHECK(broker != nullptr);
  round.left.pop_back();
  ask_(*broker, visitor,
       guard_.Wrap([this, round = std::move(round)](const absl::Status& status) mutable {
         round.was_refused |=
             kafka::CarriedError(status) == kafka::KafkaError::kClusterAuthorizationFailed;
         if (!status.ok()) return AskNext(std::move(round));
         verdicts_[round.visitor.principal] = {true, loop_->Now()};
         round.done(status);
       }));
}

absl::Status BrokerConsent::LastVerdictOn(const Visitor& visitor) const {
  const auto known = verdicts_.find(visitor.principal);
  if (known == verdicts_.end())
    return absl::UnavailableError(
        "No broker responds, so this controller cannot check that a listener accepts your "
        "password. Log in with a certificate, or use the command line: quorate why");
  if (known->second.is_accepted) return absl::OkStatus();
  return absl::UnauthenticatedError(
      "The brokers' listeners do not accept this password alone, so the console does not either.");
}

}  // namespace quorate
