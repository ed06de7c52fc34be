#include "broker/auth/logins.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "broker/auth/audit.h"
#include "broker/auth/password_check.h"
#include "metadata/users.h"
#include "security/login/plain.h"

namespace quorate {
namespace {

constexpr char kRefused[] = "Authentication failed: Invalid username or password";
constexpr char kGone[] = "the connection is gone";

}  // namespace

std::vector<std::string> Logins::MechanismsFor(const ConnectionInfo& connection) const {
  const LoginSettings* const settings = env_.settings(connection.listener);
  return settings == nullptr ? std::vector<std::string>() : settings->mechanisms;
}

absl::Status Logins::Begin(const ConnectionInfo& connection, const std::string& mechanism) {
  const std::vector<std::string> known = MechanismsFor(connection);
  if (known.empty()) {
    return absl::FailedPreconditionError("this listener asks for no login");
  }
  const auto before = exchanges_.find(connection.id);
  if (before != exchanges_.end() && (before->second.failed || before->second.busy)) {
    return absl::FailedPreconditionError("a login on this connection has failed");
  }
  if (std::find(known.begin(), known.end(), mechanism) == known.end()) {
    const std::string why = absl::StrFormat("mechanism %s is not enabled here", mechanism);
    if (env_.audit != nullptr) {
      env_.audit->LoginFailed({"", connection.peer.host}, connection.listener, why);
    }
    return absl::UnimplementedError(why);
  }
  Exchange& exchange = exchanges_[connection.id];
  exchange.mechanism = mechanism;
  exchange.scram.reset();
  exchange.user.clear();
  if (const auto scram = ScramMechanismOf(mechanism)) {
    const auto find = [this, &exchange, scram = *scram](std::string_view user) {
      exchange.credential =
          FindCredential(*env_.image(), user, scram, env_.loop->clock().WallNow());
      if (exchange.credential) exchange.user = user;
      return exchange.credential;
    };
    exchange.scram.emplace(*scram, find, NewNonce(*env_.secrets), env_.disguise);
  }
  return absl::OkStatus();
}

void Logins::Refuse(const ConnectionInfo& connection, Done done, absl::Status why) {
  const auto found = exchanges_.find(connection.id);
  if (found != exchanges_.end() && !std::exchange(found->second.failed, true) &&
      env_.audit != nullptr) {
    const std::string& user = found->second.user;
    std::string reason(why.message());
    if (absl::IsUnauthenticated(why) && !connection.logged_in) {
      reason = user.empty() ? "no such user" : "wrong password";
    }
    env_.audit->LoginFailed({user.empty() ? "" : "User:" + user, connection.peer.host},
                            connection.listener, reason);
  }
  const LoginSettings* const settings = env_.settings(connection.listener);
  env_.loop->RunAfter(
      settings == nullptr ? Micros(0) : settings->delay_of_refusal,
      guard_.Wrap([done = std::move(done), why = std::move(why)]() mutable { done(why); }));
}

void Logins::Answer(const ConnectionInfo& connection, Done done, absl::StatusOr<Step> step) {
  if (!step.ok()) return Refuse(connection, std::move(done), step.status());
  env_.loop->Post(guard_.Wrap(
      [done = std::move(done), step = *std::move(step)]() mutable { done(std::move(step)); }));
}

void Logins::Take(std::shared_ptr<const ConnectionInfo> connection, std::string token, Done done) {
  const auto found = exchanges_.find(connection->id);
  if (found == exchanges_.end() || found->second.failed || found->second.busy) {
    return Refuse(*connection, std::move(done),
                  absl::FailedPreconditionError("no login was begun"));
  }
  if (!found->second.scram) return TakePlain(connection, token, std::move(done));
  ScramServer& scram = *found->second.scram;
  absl::StatusOr<std::string> answer = scram.Answer(token);
  if (!answer.ok()) return Refuse(*connection, std::move(done), answer.status());
  if (scram.done()) {
    // A client may wait between the two steps, while its password is revoked.
    const auto now =
        FindCredential(*env_.image(), scram.user(), *ScramMechanismOf(found->second.mechanism),
                       env_.loop->clock().WallNow());
    const auto counts = [&now](const std::string& key) {
      return now && (key.empty() || key == now->stored_key || key == now->old_stored_key);
    };
    const ScramCredential& used = *found->second.credential;
    if (!counts(used.stored_key) || !counts(used.old_stored_key))
      return Refuse(*connection, std::move(done), absl::UnauthenticatedError(kRefused));
  }
  Answer(*connection, std::move(done),
         scram.done() ? Finish(*connection, scram.user(), *std::move(answer))
                      : Step{*std::move(answer), nullptr});
}

void Logins::TakePlain(const std::shared_ptr<const ConnectionInfo>& connection,
                       std::string_view token, Done done) {
  const absl::StatusOr<PlainLogin> login = ParsePlain(token);
  if (!login.ok()) return Refuse(*connection, std::move(done), login.status());
  PasswordCheck check(login->user, *env_.settings(connection->listener), *env_.image(),
                      env_.loop->clock().WallNow(), env_.disguise);
  Exchange& exchange = exchanges_.at(connection->id);
  if (check.user_exists()) exchange.user = login->user;
  exchange.busy = true;
  env_.pool->RunThen(
      env_.loop,
      [check = std::move(check), password = login->password] { return check.Passes(password); },
      guard_.Wrap(
          [this, connection, user = login->user, done = std::move(done)](bool right) mutable {
            const auto found = exchanges_.find(connection->id);
            if (found == exchanges_.end()) return done(absl::FailedPreconditionError(kGone));
            found->second.busy = false;
            Answer(*connection, std::move(done),
                   right ? Finish(*connection, user, "") : absl::UnauthenticatedError(kRefused));
          }));
}

absl::StatusOr<Logins::Step> Logins::Finish(const ConnectionInfo& connection, std::string user,
                                            std::string answer) {
  auto identified = std::make_shared<ConnectionInfo>(connection);
  identified->principal = "User:" + user;
  // A connection stays that of one user: what it has parked was asked for by him.
  if (connection.logged_in && identified->principal != connection.principal) {
    return absl::UnauthenticatedError(
        absl::StrFormat("Cannot change principals during re-authentication from %s to %s",
                        connection.principal, identified->principal));
  }
  if (env_.audit != nullptr) {
    env_.audit->LoggedIn({identified->principal, connection.peer.host}, connection.listener,
                         exchanges_.at(connection.id).mechanism);
  }
  const LoginSettings& settings = *env_.settings(connection.listener);
  const auto own = settings.sessions.find(exchanges_.at(connection.id).mechanism);
  const Micros session = own == settings.sessions.end() ? settings.session : own->second;
  exchanges_.erase(connection.id);
  identified->logged_in = true;
  identified->session_end = session > Micros(0) ? env_.loop->Now() + session : MonoTime::Max();
  return Step{std::move(answer), std::move(identified)};
}

}  // namespace quorate
