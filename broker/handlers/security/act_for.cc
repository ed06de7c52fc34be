// ActFor (31002): a node that was let in by its certificate asks as a client from now on, for
// somebody who has logged in to it, or for itself.
#include "proto/kafka/messages/act_for.h"

#include <memory>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"
#include "broker/auth/password_check.h"
#include "broker/control/broker_config.h"
#include "broker/control/image_view.h"
#include "broker/handlers/serve.h"
#include "metadata/nodes_listener.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

// A dedicated controller accepts every stored password, also one that no listener here would.
bool HasUnusablePassword(std::string_view principal, const BrokerConfig& config,
                         const MetadataImage& image) {
  const std::string_view user = principal.substr(principal.find(':') + 1);
  const auto has_password = [&](const LoginSettings& logins) {
    return PasswordCheck(user, logins, image, WallMillis(), "").user_exists();
  };
  bool has_sasl = false;
  for (const BrokerListenerConfig& listener : config.listeners) {
    const LoginSettings& logins = listener.logins;
    has_sasl |= logins.required();
    LoginSettings stored{.mechanisms = logins.mechanisms};
    if (!logins.plain_accepts_scram_users || logins.plain_users.contains(user))
      std::erase(stored.mechanisms, "PLAIN");
    if (stored.required() && has_password(stored)) return false;
  }
  return has_sasl && has_password({});
}

void ActFor(const RequestContext& context, const kafka::ActForRequest& request,
            Reply<kafka::ActForResponse> reply, const BrokerConfig* config, ImageView* images) {
  kafka::ActForResponse response;
  const NodeId node = context.connection->node;
  const bool for_itself = request.principal.empty();
  if (!context.internal() || (for_itself && node == kNoNode)) {
    return reply.Refuse(kafka::KafkaError::kClusterAuthorizationFailed);
  }
  if (!for_itself && node != kNoNode && images->image()->FindBroker(node) == nullptr &&
      (!config->admits_controller_consoles ||
       HasUnusablePassword(request.principal, *config, *images->image()))) {
    return reply.Refuse(kafka::KafkaError::kClusterAuthorizationFailed);
  }
  auto client = std::make_shared<ConnectionInfo>(*context.connection);
  client->listener = kNodesListener;
  client->internal = false;
  if (for_itself) {
    client->principal = absl::StrFormat("Node:%d", node.value());
  } else {
    client->node = kNoNode;
    client->principal = request.principal;
    client->peer.host = request.host;
  }
  reply.Identify(std::move(client));
  reply.Send(response);
}

}  // namespace

void ServeActFor(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kBoth, Rights::kNone, parts, ActFor);
}

}  // namespace quorate
