// broker/handlers/records/client_rack.h
//
// What a consumer's `client.rack` means for its fetch.
//
// Pure. Source: KIP-392; Kafka's RackAwareReplicaSelector.
#pragma once

#include <string_view>

#include "broker/control/broker_config.h"
#include "broker/handlers/topics/topic_rules.h"
#include "broker/replica/replica_requests.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/metadata_image.h"

namespace quorate {

inline Locality LocalityOf(std::string_view client_rack, const BrokerConfig& config) {
  if (client_rack.empty() || config.rack.empty()) return Locality::kUnknown;
  return client_rack == config.rack ? Locality::kSameRack : Locality::kOtherRack;
}

// The brokers in the consumer's rack that it can reach on `listener`. Empty if this broker is to
// serve it: it is in that rack itself, has no selector, or an older broker may still be running.
inline ReplicaList BrokersNear(std::string_view client_rack, std::string_view listener,
                               const BrokerConfig& config, const MetadataImage& image) {
  ReplicaList brokers;
  if (client_rack.empty() || client_rack == config.rack ||
      config.replica_selector != kRackAwareSelector ||
      FeatureLevel(image, kMetadataLevelFeature, 0) < kFollowerFetchLevel) {
    return brokers;
  }
  for (const auto& [id, unused] : image.brokers()) {
    const BrokerImage& broker = *image.FindBroker(id);
    if (broker.rack == client_rack && broker.IsActive() &&
        LiveListener(image, id, listener) != nullptr) {
      brokers.push_back(id);
    }
  }
  return brokers;
}

}  // namespace quorate
