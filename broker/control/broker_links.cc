#include "broker/control/broker_links.h"

#include <string>

namespace quorate {

BrokerLinks::BrokerLinks(EventLoop* loop, Network* network, ImageView* images, Micros patience)
    : KafkaLinks(
          loop, network,
          [images](NodeId broker) -> absl::StatusOr<Endpoint> {
            const BrokerImage* const image = images->image()->FindBroker(broker);
            if (image == nullptr) return absl::UnavailableError("the broker is not registered");
            return Endpoint{image->replication_listener.host, image->replication_listener.port};
          },
          {.client_id = std::string(kAnyOrderClientId),
           .patience = patience,
           .accepts_any_order = true}) {}

}  // namespace quorate
