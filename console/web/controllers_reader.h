// console/web/controllers_reader.h
//
// ControllersReader asks the active controller, through a broker, how the other controllers do.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <chrono>
#include <optional>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "base/guard.h"
#include "base/network.h"
#include "console/cluster_health.h"
#include "console/web/broker_caller.h"

namespace quorate {

struct ControllersReading {
  int voters = 0;
  std::vector<NodeId> behind;  // of them, those that have not had all for some seconds
};

class ControllersReader {
 public:
  // Both outlive it. It has connections of its own: where no controller is active, answers take
  // long and hold up what is asked behind them.
  ControllersReader(const WebEnv& env, Network* network)
      : loop_(env.loop), cluster_(env.cluster), brokers_(env, network) {}

  static constexpr Micros kPatience = std::chrono::seconds(1);

  // `done` runs once, within kPatience; nullopt: nobody told by then.
  void Read(absl::AnyInvocable<void(std::optional<ControllersReading>)> done);

 private:
  struct Asked;

  EventLoop* const loop_;
  const ClusterHealth* const cluster_;
  BrokerCaller brokers_;
  bool busy_ = false;  // an answer is owed
  Guard guard_;
};

}  // namespace quorate
