#include "broker/auth/gssapi_mechanism.h"

#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace quorate {
namespace {

SaslOutcome RejectTicket(const absl::Status& why) {
  return SaslOutcome::Rejection(
      absl::UnauthenticatedError(
          "Authentication failed: invalid credentials for the SASL mechanism GSSAPI"),
      std::string(why.message()));
}

}  // namespace

void GssapiMechanism::Evaluate(std::string message, Done done) {
  auto evaluate = [server = server_, message = std::move(message), rules = settings_.kerberos_rules,
                   realm = settings_.kerberos->default_realm()]() mutable -> SaslOutcome {
    absl::StatusOr<std::string> challenge = server->Evaluate(std::move(message));
    if (!challenge.ok()) return RejectTicket(challenge.status());
    if (!server->done()) return {.challenge = *std::move(challenge)};
    const absl::StatusOr<std::string> name = rules.NameOf(server->principal(), realm);
    if (!name.ok()) return RejectTicket(name.status());
    return {.verdict = SaslOutcome::Verdict::kAccept, .principal = "User:" + *name};
  };
  env_.pool->RunThen(env_.loop, std::move(evaluate), std::move(done));
}

}  // namespace quorate
