// SaslHandshake (17): a client says how it wants to log in.
#include "proto/kafka/messages/sasl_handshake.h"

#include <memory>
#include <utility>

#include "broker/auth/logins.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::KafkaError;

void SaslHandshake(const RequestContext& context, const kafka::SaslHandshakeRequest& request,
                   Reply<kafka::SaslHandshakeResponse> reply, Logins* logins) {
  const ConnectionInfo& connection = *context.connection;
  kafka::SaslHandshakeResponse response;
  response.mechanisms = logins->MechanismsFor(connection);
  const absl::Status begun = logins->Begin(connection, request.mechanism);
  if (!begun.ok()) {
    const bool is_unknown = absl::IsUnimplemented(begun);
    response.error_code =
        Code(is_unknown ? KafkaError::kUnsupportedSaslMechanism : KafkaError::kIllegalSaslState);
    if (is_unknown) reply.EndConnection();
    return reply.Send(response);
  }
  if (context.version() == 0) {
    auto bare = std::make_shared<ConnectionInfo>(connection);
    bare->bare_tokens = true;
    reply.Identify(std::move(bare));
  }
  reply.Send(response);
}

}  // namespace

void ServeSaslHandshake(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kNone, parts, SaslHandshake);
}

}  // namespace quorate
