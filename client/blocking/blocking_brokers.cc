#include "client/blocking/blocking_brokers.h"

#include "absl/strings/str_format.h"
#include "proto/kafka/messages/api_versions.h"
#include "proto/kafka/messages/describe_cluster.h"
#include "proto/kafka/messages/metadata.h"

namespace quorate {

absl::StatusOr<std::map<int32_t, std::string>> BrokersOf(BrokerChannel& broker) {
  const auto cluster = broker.Send(kafka::DescribeClusterRequest());
  std::map<int32_t, std::string> addresses;
  if (kafka::CarriedError(cluster.status()) == kafka::KafkaError::kUnsupportedVersion) {
    kafka::MetadataRequest request;  // before Kafka 2.8
    request.topics.emplace();
    Q_ASSIGN_OR_RETURN(const auto metadata, broker.Send(request));
    for (const auto& one : metadata.brokers)
      addresses[one.node_id] = Endpoint{one.host, one.port}.ToString();
    return addresses;
  }
  Q_RETURN_IF_ERROR(cluster.status());
  for (const auto& one : cluster->brokers)
    addresses[one.broker_id] = Endpoint{one.host, one.port}.ToString();
  return addresses;
}

absl::StatusOr<BlockingBrokers> BlockingBrokers::Connect(const ClusterAccess& access,
                                                         int timeout_ms) {
  Q_ASSIGN_OR_RETURN(auto bootstrap, AdminClient::Connect(access, timeout_ms));
  Q_ASSIGN_OR_RETURN(auto addresses, BrokersOf(*bootstrap));
  BlockingBrokers clients(access, std::move(addresses), timeout_ms);
  clients.bootstrap_ = std::move(bootstrap);
  return clients;
}

absl::Status BlockingBrokers::Reach(int32_t id) {
  if (!brokers().contains(id))
    return absl::UnavailableError(absl::StrFormat("broker %d is not up", id));
  const bool is_first = !clients_.contains(id);
  auto& client = clients_[id];
  if (!is_first && (!client.ok() || (*client)->usable())) return client.status();
  client = AdminClient::Connect(access_.At(brokers().at(id)), timeout_ms());
  if (is_first || !client.ok()) return client.status();
  // The kernel accepts connections for a stalled broker, where each request would time out in turn.
  const absl::Status probe = (*client)->Call(kafka::ApiVersionsRequest(), timeout_ms(), 0).status();
  if (!probe.ok()) client = probe;
  return client.status();
}

absl::Status BlockingBrokers::RunAt(int32_t id, const Exchange& exchange) {
  Q_RETURN_IF_ERROR(Reach(id));
  return (*clients_[id])->Run(exchange);
}

absl::Status BlockingBrokers::Run(const Exchange& exchange) {
  if (bootstrap_ != nullptr && bootstrap_->usable()) return bootstrap_->Run(exchange);
  absl::Status last = absl::UnavailableError("no broker is up");
  for (const auto& [id, address] : brokers()) {
    last = Reach(id);
    if (last.ok()) return RunAt(id, exchange);
  }
  return last;
}

void BlockingBrokers::Sleep(Micros time) { std::this_thread::sleep_for(time); }

}  // namespace quorate
