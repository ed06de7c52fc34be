#include "client/blocking/sasl_login.h"

#include <string>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "client/sasl_exchange.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/act_for.h"

namespace quorate {
namespace {

absl::Status Refused(const AdminClient& client, std::string_view why) {
  return absl::InvalidArgumentError(
      absl::StrFormat("%s: cannot authenticate: %s", client.server().ToString(), why));
}

// Sends `request`, and passes its response to `sasl`.
template <typename Request>
absl::Status Exchange(AdminClient& client, SaslExchange& sasl, const Request& request,
                      int timeout_ms) {
  Q_ASSIGN_OR_RETURN(const auto response, client.Call(request, timeout_ms));
  const absl::Status status = sasl.Handle(response);
  return status.ok() ? status : Refused(client, std::string(status.message()));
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
  OpenSslSecretSource secrets;
  SaslExchange sasl(security.credentials(), client.server().host, secrets);
  Q_RETURN_IF_ERROR(Exchange(client, sasl, sasl.Handshake(), timeout_ms));
  if (security.is_by_password() && security.user.empty()) {
    return Refused(client,
                   "no user is set; set sasl.jaas.config, or name a JAAS file with a KafkaClient "
                   "section in KAFKA_OPTS");
  }
  while (!sasl.done()) Q_RETURN_IF_ERROR(Exchange(client, sasl, sasl.NextRequest(), timeout_ms));
  return absl::OkStatus();
}

}  // namespace quorate
