#include "broker/auth/logins.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "broker/auth/audit.h"
#include "broker/auth/gssapi_mechanism.h"
#include "broker/auth/oauth_mechanism.h"
#include "broker/auth/plain_mechanism.h"
#include "security/oauth/bearer_message.h"

namespace quorate {

std::vector<std::string> Logins::MechanismsFor(const ConnectionInfo& connection) const {
  const LoginSettings* const settings = env_.settings(connection.listener);
  return settings == nullptr ? std::vector<std::string>() : settings->mechanisms;
}

std::unique_ptr<SaslMechanism> Logins::NewMechanism(const LoginSettings& settings,
                                                    const std::string& name) {
  if (std::ranges::count(settings.mechanisms, name) == 0) return nullptr;
  if (const auto scram = ScramMechanismOf(name))
    return std::make_unique<ScramSaslMechanism>(env_, *scram, &token_credentials_);
  if (name == "PLAIN") return std::make_unique<PlainMechanism>(env_, settings);
  if (name == kOAuthBearer && settings.oauth && env_.key_sets != nullptr)
    return std::make_unique<OAuthMechanism>(env_, *settings.oauth);
  if (name == kGssapi && settings.kerberos != nullptr)
    return std::make_unique<GssapiMechanism>(env_, settings);
  return nullptr;
}

absl::Status Logins::Begin(const ConnectionInfo& connection, const std::string& mechanism) {
  const LoginSettings* const settings = env_.settings(connection.listener);
  if (settings == nullptr || !settings->required()) {
    return absl::FailedPreconditionError("this listener asks for no login");
  }
  const auto before = exchanges_.find(connection.id);
  if (before != exchanges_.end() && (before->second.failed || before->second.pending)) {
    return absl::FailedPreconditionError("a login on this connection has failed");
  }
  std::unique_ptr<SaslMechanism> chosen = NewMechanism(*settings, mechanism);
  if (chosen == nullptr) {
    const std::string why = absl::StrFormat("mechanism %s is not enabled here", mechanism);
    if (env_.audit != nullptr) {
      env_.audit->LoginFailed({"", connection.peer.host}, connection.listener, why);
    }
    return absl::UnimplementedError(why);
  }
  Exchange& exchange = exchanges_[connection.id];
  exchange.name = mechanism;
  exchange.mechanism = std::move(chosen);
  return absl::OkStatus();
}

void Logins::Take(std::shared_ptr<const ConnectionInfo> connection, std::string token, Done done) {
  const auto out_of_turn = [] { return absl::FailedPreconditionError("no login was begun"); };
  const auto found = exchanges_.find(connection->id);
  if (found == exchanges_.end()) return Refuse(*connection, std::move(done), out_of_turn());
  Exchange& exchange = found->second;
  if (!exchange.deferred.ok()) return Refuse(*connection, std::move(done), exchange.deferred);
  if (exchange.failed || exchange.pending) {
    MarkFailed(*connection, exchange, SaslOutcome::Rejection(out_of_turn()));
    return Refuse(*connection, std::move(done), out_of_turn());
  }
  exchange.pending = std::move(done);
  // The outcome is posted, because handling it may destroy the mechanism.
  auto post = [this, connection = std::move(connection)](SaslOutcome outcome) {
    env_.loop->Post(guard_.Wrap([this, connection, outcome = std::move(outcome)]() mutable {
      HandleOutcome(*connection, std::move(outcome));
    }));
  };
  exchange.mechanism->Evaluate(std::move(token), guard_.Wrap(std::move(post)));
}

void Logins::HandleOutcome(const ConnectionInfo& connection, SaslOutcome outcome) {
  using Verdict = SaslOutcome::Verdict;
  const auto found = exchanges_.find(connection.id);
  if (found == exchanges_.end()) return;  // Forget has answered.
  Exchange& exchange = found->second;
  Done done = std::exchange(exchange.pending, nullptr);
  // Delayed requests of the connection were authorized for its current principal.
  if (outcome.verdict == Verdict::kAccept && connection.logged_in &&
      outcome.principal != connection.principal) {
    const std::string why =
        absl::StrFormat("Cannot change principals during re-authentication from %s to %s",
                        connection.principal, outcome.principal);
    outcome = SaslOutcome::Rejection(absl::UnauthenticatedError(why), why, outcome.principal);
  }
  Step step{outcome.challenge.value_or(""), nullptr, outcome.challenge.has_value()};
  if (outcome.verdict == Verdict::kReject) {
    MarkFailed(connection, exchange, outcome);
    exchange.mechanism.reset();
    if (!outcome.challenge) return Refuse(connection, std::move(done), outcome.error);
    exchange.deferred = outcome.error;
  } else if (outcome.verdict == Verdict::kAccept) {
    step.identified = Identify(connection, exchange.name, outcome);
    exchanges_.erase(found);
  }
  done(std::move(step));
}

std::shared_ptr<const ConnectionInfo> Logins::Identify(const ConnectionInfo& connection,
                                                       const std::string& mechanism,
                                                       const SaslOutcome& outcome) const {
  if (env_.audit != nullptr) {
    env_.audit->LoggedIn({outcome.principal, connection.peer.host}, connection.listener,
                         outcome.by_token ? mechanism + " with a delegation token" : mechanism);
  }
  const LoginSettings& settings = *env_.settings(connection.listener);
  const auto own = settings.sessions.find(mechanism);
  Micros session = own == settings.sessions.end() ? settings.session : own->second;
  if (outcome.lifetime) {
    // Java's client converts the lifetime to nanoseconds, which overflow after 292 years.
    const Micros longest = session > Micros(0) ? session : Micros(std::chrono::years(100));
    session = std::clamp(*outcome.lifetime, Micros(1), longest);
  }
  auto identified = std::make_shared<ConnectionInfo>(connection);
  identified->principal = outcome.principal;
  identified->logged_in = true;
  identified->is_authenticated = true;
  identified->by_token = outcome.by_token;
  identified->session_end = session > Micros(0) ? env_.loop->Now() + session : MonoTime::Max();
  return identified;
}

void Logins::MarkFailed(const ConnectionInfo& connection, Exchange& exchange,
                        const SaslOutcome& outcome) const {
  if (std::exchange(exchange.failed, true) || env_.audit == nullptr) return;
  env_.audit->LoginFailed({outcome.principal, connection.peer.host}, connection.listener,
                          outcome.reason);
}

void Logins::Refuse(const ConnectionInfo& connection, Done done, absl::Status why) {
  const LoginSettings* const settings = env_.settings(connection.listener);
  env_.loop->RunAfter(
      settings == nullptr ? Micros(0) : settings->delay_of_refusal,
      guard_.Wrap([done = std::move(done), why = std::move(why)]() mutable { done(why); }));
}

void Logins::Forget(uint64_t connection) {
  const auto gone = exchanges_.extract(connection);
  if (gone.empty() || !gone.mapped().pending) return;
  env_.loop->Post(guard_.Wrap([done = std::move(gone.mapped().pending)]() mutable {
    done(absl::FailedPreconditionError("the connection is gone"));
  }));
}

}  // namespace quorate
