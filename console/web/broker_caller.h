// console/web/broker_caller.h
//
// BrokerCaller asks brokers as any client does, in Kafka's protocol: over their client listeners,
// or over that of the nodes in the name of a visitor, whose rights then count.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include "client/kafka_links.h"
#include "console/web/web_env.h"

namespace quorate {

class BrokerCaller : public KafkaLinks {
 public:
  // `env` and `network`, that of the loop to other nodes, outlive it. kUnavailable: a broker that
  // is down.
  BrokerCaller(const WebEnv& env, Network* network);
};

}  // namespace quorate
