// console/flow/broker_asker.h
//
// BrokerAsker puts one question to several brokers, as this node: who shows the answers to a person
// has to look at his rights.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "base/guard.h"
#include "base/network.h"
#include "client/kafka_links.h"
#include "console/cluster_health.h"
#include "proto/quorate/question.pb.h"

namespace quorate {

struct BrokersAnswers {
  std::map<NodeId, pb::NodeAnswer> told;
  std::vector<std::string> missing;  // "broker 2: it has not answered in time"
};

class BrokerAsker {
 public:
  // All outlive it; `network` is that of the loop to other nodes.
  BrokerAsker(EventLoop* loop, Network* network, const ClusterHealth* cluster);

  // A broker waits for the leaders of its groups' partitions for half of it.
  static constexpr Micros kPatience = Millis(1000);

  // Those that are not down, by id.
  std::vector<NodeId> BrokersUp() const;
  // `done` runs once, within kPatience, maybe within the call.
  void Ask(const std::vector<NodeId>& brokers, const pb::NodeQuestion& question,
           absl::AnyInvocable<void(BrokersAnswers)> done);

 private:
  EventLoop* const loop_;
  const ClusterHealth* const cluster_;
  KafkaLinks links_;
  Guard guard_;
};

}  // namespace quorate
