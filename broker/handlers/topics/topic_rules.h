// broker/handlers/topics/topic_rules.h
//
// What several handlers need to say about topics and brokers: names, the address of a broker on the
// asker's listener, the state of a partition for a client.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/numbers.h"
#include "broker/control/broker_config.h"
#include "broker/net/frame_handler.h"
#include "metadata/internal_topics.h"
#include "metadata/metadata_image.h"
#include "proto/kafka/error.h"

namespace quorate {

// Whether a topic may have this name (metadata/topic_name.h); the metadata log's is none.
bool IsValidTopicName(std::string_view name);

// A number that this broker's own file sets; -1: it leaves that to the controller.
inline int32_t OwnSetting(const BrokerConfig* config, const std::string& key) {
  const auto set = config->static_configs.find(key);
  int32_t number = -1;
  return set != config->static_configs.end() && absl::SimpleAtoi(set->second, &number) ? number
                                                                                       : -1;
}

// Address of `broker` on the listener with this name; nullptr if it has none, is not registered or
// is fenced. Valid while the image lives.
const BrokerListener* LiveListener(const MetadataImage& image, NodeId broker,
                                   std::string_view listener);

// The host of `address` for a connection with this ConnectionInfo::advertised_host. Several brokers
// must agree on their addresses, or clients would reconnect after every Metadata response.
inline const std::string& AdvertisedHost(const MetadataImage& image, const BrokerListener& address,
                                         const std::string& of_connection) {
  return of_connection.empty() || image.brokers().size() > 1 ? address.host : of_connection;
}

// A broker that admin calls may go to, instead of the controller, which has no Kafka listener:
// `self` if it is alive, else the first one alive, else kNoNode.
NodeId AdminTarget(const MetadataImage& image, NodeId self, std::string_view listener);

// Replicas on brokers that are fenced or not registered.
std::vector<int32_t> OfflineReplicas(const MetadataImage& image, const PartitionState& partition);

// What clients of `listener` are told of a partition's leader.
struct LeaderView {
  kafka::KafkaError error = kafka::KafkaError::kNone;
  NodeId leader = kNoNode;
};
LeaderView LeaderFor(const MetadataImage& image, const PartitionState& partition,
                     std::string_view listener);

// nullopt for an empty rack.
std::optional<std::string> RackOf(const BrokerImage& broker);

// Adds the addresses of those `leaders` that are alive to an answer that names them (KIP-951).
template <typename Response>
void AddEndpoints(const MetadataImage& image, const std::set<NodeId>& leaders,
                  const ConnectionInfo& connection, Response* response) {
  for (const NodeId id : leaders) {
    const BrokerListener* const address = LiveListener(image, id, connection.listener);
    if (address == nullptr) continue;
    response->node_endpoints.push_back({id.value(),
                                        AdvertisedHost(image, *address, connection.advertised_host),
                                        address->port, RackOf(*image.FindBroker(id))});
  }
}

}  // namespace quorate
