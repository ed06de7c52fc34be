#include "client/blocking/sasl_login.h"

#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/status_macros.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/act_for.h"
#include "proto/kafka/messages/sasl_authenticate.h"
#include "proto/kafka/messages/sasl_handshake.h"
#include "security/login/password.h"
#include "security/login/plain.h"
#include "security/login/scram.h"

namespace quorate {
namespace {

absl::Status Refused(const AdminClient& client, std::string_view why) {
  return absl::InvalidArgumentError(
      absl::StrFormat("%s: no login: %s", client.server().ToString(), why));
}

// Sends a token; returns the answer to it.
absl::StatusOr<std::string> Exchange(AdminClient& client, std::string token, int timeout_ms) {
  kafka::SaslAuthenticateRequest request;
  request.auth_bytes = SharedBytes::FromString(std::move(token));
  Q_ASSIGN_OR_RETURN(const auto response, client.Call(request, timeout_ms));
  if (response.error_code != 0) return Refused(client, response.error_message.value_or("refused"));
  return std::string(response.auth_bytes.view());
}

absl::Status ByScram(AdminClient& client, const ClientSecurity& security, ScramMechanism mechanism,
                     int timeout_ms) {
  OpenSslSecretSource secrets;
  ScramClient scram(mechanism, security.user, security.password, NewNonce(secrets));
  Q_ASSIGN_OR_RETURN(const std::string first, Exchange(client, scram.First(), timeout_ms));
  Q_ASSIGN_OR_RETURN(std::string proof, scram.Final(first));
  Q_ASSIGN_OR_RETURN(const std::string last, Exchange(client, std::move(proof), timeout_ms));
  const absl::Status checked = scram.Check(last);
  return checked.ok() ? checked : Refused(client, std::string(checked.message()));
}

// From then on the connection is a client's, with all rights.
absl::Status ActAsNode(AdminClient& client, int timeout_ms) {
  Q_ASSIGN_OR_RETURN(const auto response, client.Call(kafka::ActForRequest(), timeout_ms));
  return response.error_code == 0
             ? absl::OkStatus()
             : Refused(client, kafka::Message(kafka::ErrorFromCode(response.error_code)));
}

}  // namespace

absl::Status LogIn(AdminClient& client, const ClientSecurity& security, int timeout_ms) {
  if (security.is_node) return ActAsNode(client, timeout_ms);
  if (!security.uses_sasl()) return absl::OkStatus();
  if (!security.is_by_password()) {
    return Refused(client, absl::StrFormat("%s: sasl.mechanism=%s is for produce and consume alone",
                                           security.file, security.mechanism));
  }
  kafka::SaslHandshakeRequest handshake;
  handshake.mechanism = security.mechanism;
  Q_ASSIGN_OR_RETURN(const auto known, client.Call(handshake, timeout_ms));
  if (known.error_code != 0) {
    return Refused(
        client, known.mechanisms.empty()
                    ? std::string("this listener asks for none")
                    : absl::StrFormat("it knows %s, and not %s",
                                      absl::StrJoin(known.mechanisms, ", "), security.mechanism));
  }
  const std::optional<ScramMechanism> scram = ScramMechanismOf(security.mechanism);
  if (scram) return ByScram(client, security, *scram, timeout_ms);
  return Exchange(client, FormatPlain({security.user, security.password}), timeout_ms).status();
}

}  // namespace quorate
