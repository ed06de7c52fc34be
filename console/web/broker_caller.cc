#include "console/web/broker_caller.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "broker/readings/traffic.h"
#include "client/check_code.h"
#include "console/cluster_health.h"
#include "proto/kafka/messages/act_for.h"

namespace quorate {
namespace {

constexpr Micros kPatience = std::chrono::seconds(5);
constexpr int32_t kMaxAnswerBytes = 64 << 20;

// Where a broker hears this one: beside its clients, where it lets anybody in and the visitor is
// anybody; else as a node that asks for somebody.
struct Way {
  Endpoint at;
  bool of_nodes = false;
};

absl::StatusOr<Way> WayTo(NodeId id, const WebEnv& env) {
  const BrokerImage* const broker = env.cluster->image()->FindBroker(id);
  if (broker == nullptr || broker->fenced) {
    return absl::UnavailableError(absl::StrFormat("broker %d is down", id.value()));
  }
  const BrokerListener& of_nodes = broker->replication_listener;
  const auto open = std::find_if(
      broker->listeners.begin(), broker->listeners.end(),
      [](const BrokerListener& listener) { return listener.security_protocol == "PLAINTEXT"; });
  if (open == broker->listeners.end() || of_nodes.security_protocol == "SSL" ||
      env.visitor != Visitor()) {
    return Way{{of_nodes.host, of_nodes.port}, true};
  }
  return Way{{open->host, open->port}};
}

void AskFor(const Visitor& visitor, KafkaClientConnection& connection) {
  kafka::ActForRequest request;
  request.principal = visitor.principal;
  request.host = visitor.host;
  connection.Call(request, 0, [&connection](absl::StatusOr<kafka::ActForResponse> response) {
    const absl::Status allowed =
        response.ok() ? CheckCode(response->error_code) : response.status();
    if (!allowed.ok()) connection.Fail(allowed);
  });
}

}  // namespace

BrokerCaller::BrokerCaller(const WebEnv& env, Network* network)
    : KafkaLinks(
          env.loop, network,
          [&env](NodeId broker) -> absl::StatusOr<Endpoint> {
            Q_ASSIGN_OR_RETURN(const Way way, WayTo(broker, env));
            return way.at;
          },
          {.client_id = kConsoleClientId,
           .max_frame_bytes = kMaxAnswerBytes,
           .patience = kPatience},
          [&env](NodeId broker, KafkaClientConnection& connection) {
            const absl::StatusOr<Way> way = WayTo(broker, env);
            if (way.ok() && way->of_nodes) AskFor(env.visitor, connection);
          }) {}

}  // namespace quorate
