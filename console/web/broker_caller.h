// console/web/broker_caller.h
//
// BrokerCaller runs the operations of admin/ for the console: over the brokers' client listeners,
// or over that of the nodes in the name of a visitor, whose rights then count.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include "client/loop_operations.h"
#include "console/web/web_env.h"

namespace quorate {

class BrokerCaller : public LoopOperations {
 public:
  // For details that a page can do without.
  static constexpr int kPageTimeoutMs = 1000;

  // `env` and `network`, that of the loop to other nodes, outlive it. kUnavailable: a broker that
  // is down.
  BrokerCaller(const WebEnv& env, Network* network, int timeout_ms = 4000);
};

}  // namespace quorate
