#include "console/web/broker_caller.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "admin/nodes.h"
#include "base/status_macros.h"
#include "broker/readings/traffic.h"
#include "console/cluster_health.h"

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

std::unique_ptr<KafkaLinks> LinksFor(const WebEnv& env, Network* network) {
  const auto address = [&env](NodeId broker) -> absl::StatusOr<Endpoint> {
    Q_ASSIGN_OR_RETURN(const Way way, WayTo(broker, env));
    return way.at;
  };
  const auto greet = [&env](NodeId broker, KafkaClientConnection& connection) {
    const absl::StatusOr<Way> way = WayTo(broker, env);
    if (way.ok() && way->of_nodes) ActFor(connection, env.visitor.principal, env.visitor.host);
  };
  const KafkaClientConnection::Options options{kConsoleClientId, kMaxAnswerBytes, kPatience};
  return std::make_unique<KafkaLinks>(env.loop, network, address, options, greet);
}

std::map<int32_t, std::string> AddressesOf(const WebEnv& env) {
  std::map<int32_t, std::string> up;
  for (const auto& [id, broker] : env.cluster->image()->brokers()) {
    if (const auto way = WayTo(id, env); way.ok()) up[id.value()] = way->at.ToString();
  }
  return up;
}

}  // namespace

BrokerCaller::BrokerCaller(const WebEnv& env, Network* network, int timeout_ms)
    : LoopOperations(env.loop, LinksFor(env, network),
                     {[&env] { return AddressesOf(env); }, env.node.value(), timeout_ms}) {}

}  // namespace quorate
