#include "broker/http_auth/door.h"

#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "base/blocking_pool.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "broker/auth/password_check.h"
#include "broker/readings/traffic.h"
#include "metadata/acls.h"
#include "security/login/plain.h"
#include "security/rights/acl_advice.h"
#include "security/rights/right_words.h"

namespace quorate {
namespace {

constexpr char kListener[] = "HTTP";

absl::Status LogIn() {
  return absl::UnauthenticatedError(
      "Log in with the name and the password that you have in this cluster. If you have only a "
      "certificate, this gives you a password: quorate user set NAME");
}

absl::Status NotCaughtUp() {
  return absl::UnavailableError(
      "This node has not reached an active controller since it started, so its users and ACLs may "
      "be out of date. Until then only a super user with a certificate or a JAAS password is "
      "admitted. Try another node.");
}

// Of "Basic YWxpY2U6c2VjcmV0".
std::optional<PlainLogin> LoginIn(absl::string_view header) {
  constexpr absl::string_view kScheme = "Basic ";
  std::string text;
  if (!absl::StartsWithIgnoreCase(header, kScheme) ||
      !absl::Base64Unescape(absl::StripAsciiWhitespace(header.substr(kScheme.size())), &text)) {
    return std::nullopt;
  }
  const size_t colon = text.find(':');
  if (colon == std::string::npos) return std::nullopt;
  // By the rules of PLAIN: UTF-8, and neither is empty.
  auto login = ParsePlain(FormatPlain({text.substr(0, colon), text.substr(colon + 1)}));
  return login.ok() ? std::optional(*std::move(login)) : std::nullopt;
}

}  // namespace

ConsoleDoor::ConsoleDoor(EventLoop* loop, BlockingPool* passwords, DoorSettings settings,
                         SummedLog::Write write)
    : loop_(loop),
      passwords_(passwords),
      settings_(std::move(settings)),
      audit_(loop, std::move(write)),
      rights_(settings_.rights) {}

void ConsoleDoor::OnImage(const ImagePtr& image, const MetadataDelta& delta) {
  rights_.OnImage(*image, delta);
  image_ = image;
}

void ConsoleDoor::Admit(const HttpMessage& request, Done done) {
  // A proxy before an open console may pass on a login of its own.
  if (!settings_.asks_for_login && !rights_.enabled()) return done(Visitor());
  if (is_stale_ && rights_.enabled() && !settings_.rights.report_only) {
    done = [this, done = std::move(done)](absl::StatusOr<Visitor> visitor) mutable {
      if (visitor.ok() && !settings_.rights.super_users.contains(visitor->principal))
        return done(NotCaughtUp());
      done(std::move(visitor));
    };
  }
  if (const auto header = request.headers.find("authorization"); header != request.headers.end()) {
    return AdmitByPassword(request, header->second, std::move(done));
  }
  if (request.peer_subject && settings_.certificate_names_user) {
    const absl::StatusOr<std::string> name = settings_.principals.NameOf(*request.peer_subject);
    if (!name.ok())
      return Refuse({"", request.peer_host}, std::string(name.status().message()), std::move(done));
    Visitor visitor{"User:" + *name, request.peer_host};
    audit_.LoggedIn({visitor.principal, visitor.host}, kListener, "certificate");
    return done(std::move(visitor));
  }
  if (settings_.asks_for_login) return done(LogIn());
  done(Visitor{.host = request.peer_host});
}

void ConsoleDoor::AdmitByPassword(const HttpMessage& request, const std::string& header,
                                  Done done) {
  std::optional<PlainLogin> login = LoginIn(header);
  if (!login) return Refuse({"", request.peer_host}, "no name and password", std::move(done));
  if (!settings_.logins.plain_accepts_scram_users && settings_.logins.plain_users.empty()) {
    audit_.LoginFailed({"", request.peer_host}, kListener, "passwords need a certificate");
    return done(absl::UnauthenticatedError(
        "The Kafka listeners require both a password and a certificate, and the console checks "
        "only one. To allow that, set listener.name.http.ssl.client.auth: required admits a "
        "certificate alone, and none a password alone."));
  }
  if (is_stale_ && !settings_.logins.plain_users.contains(login->user)) return done(NotCaughtUp());
  PasswordCheck check(login->user, settings_.logins, *image_, loop_->clock().WallNow(),
                      settings_.disguise);
  const bool exists = check.user_exists();
  passwords_->RunThen(
      loop_,
      [check = std::move(check), password = login->password] { return check.Passes(password); },
      guard_.Wrap([this, exists, visitor = Visitor{"User:" + login->user, request.peer_host},
                   done = std::move(done)](bool right) mutable {
        if (!exists) return Refuse({"", visitor.host}, "no such user", std::move(done));
        const AclSubject who{visitor.principal, visitor.host};
        if (!right) return Refuse(who, "wrong password", std::move(done));
        AdmitIfBrokersConsent(visitor, std::move(done));
      }));
}

void ConsoleDoor::AdmitIfBrokersConsent(const Visitor& visitor, Done done) {
  auto finish = [this, visitor, done = std::move(done)](const absl::Status& consent) mutable {
    const AclSubject who{visitor.principal, visitor.host};
    if (!consent.ok()) {
      audit_.LoginFailed(who, kListener, "no broker accepts the password");
      return done(consent);
    }
    audit_.LoggedIn(who, kListener, "password");
    done(visitor);
  };
  if (!settings_.needs_broker_consent) return finish(absl::OkStatus());
  QCHECK(consent_.has_value());
  consent_->Check(image_, visitor, std::move(finish));
}

void ConsoleDoor::Refuse(const AclSubject& who, std::string_view why, Done done) {
  audit_.LoginFailed(who, kListener, why);
  loop_->RunAfter(settings_.logins.delay_of_refusal,
                  guard_.Wrap([done = std::move(done)]() mutable { done(LogIn()); }));
}

bool ConsoleDoor::Shows(const Visitor& visitor, AclOperation operation, ResourceType type,
                        std::string_view name) const {
  return !rights_.enabled() || settings_.rights.report_only ||
         rights_.WouldHave({visitor.principal, visitor.host}, operation, type, name);
}

absl::Status ConsoleDoor::Check(const Visitor& visitor, AclOperation operation, ResourceType type,
                                std::string_view name) {
  if (Shows(visitor, operation, type, name)) return absl::OkStatus();
  // Each browser begins without a login: that is nothing for the log.
  if (!visitor.has_logged_in()) return LogIn();
  const RightAsked asked{
      {visitor.principal, visitor.host}, kConsoleClientId, operation, type, name};
  const AclDecision decision = rights_.Decide(asked);
  audit_.Refused(asked, decision, /*on_trial=*/false);
  return absl::PermissionDeniedError(absl::StrFormat(
      "%s may not %s: %s. An administrator can change that: %s", visitor.principal,
      RightText(operation, type, name), RefusalText(decision.by),
      decision.by ? "quorate " + WordsToRemove(*decision.by)
                  : AdviceForDenial(
                        {visitor.principal, visitor.host, "", type, std::string(name), operation},
                        AclsIn(*image_))));
}

}  // namespace quorate
