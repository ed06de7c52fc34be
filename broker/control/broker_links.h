// broker/control/broker_links.h
//
// BrokerLinks: connections to the replication listeners of the brokers that this one has something
// to ask. Responses come in any order, so that a request that waits for one partition's replicas
// delays no other.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <string_view>

#include "base/clock.h"
#include "broker/control/image_view.h"
#include "client/kafka_links.h"

namespace quorate {

// Asks the replication listener for that order. Older versions respond in the order of requests.
inline constexpr std::string_view kAnyOrderClientId = "broker-any-order";

class BrokerLinks : public KafkaLinks {
 public:
  // All outlive it. A broker that owes an answer and says nothing for `patience` is given up; one
  // that is not registered is kUnavailable.
  BrokerLinks(EventLoop* loop, Network* network, ImageView* images, Micros patience);
};

}  // namespace quorate
