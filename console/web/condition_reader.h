// console/web/condition_reader.h
//
// ConditionReader asks all brokers how their disks, their clients and their consumer groups are.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "base/guard.h"
#include "base/network.h"
#include "console/cluster_health.h"
#include "console/web/broker_caller.h"
#include "diagnosis/findings.h"
#include "proto/quorate/question.pb.h"

namespace quorate {

struct Condition {
  struct Space {
    int64_t free_bytes = 0;
    int64_t total_bytes = 0;
  };
  // Full and slow disks, wrong clocks, certificates that end, clients that are refused, restless
  // groups.
  WhyFindings findings;
  WhyFindings refused;               // all clients that were in the last minutes
  std::map<NodeId, Space> space;     // of each broker's fullest disk
  std::vector<std::string> missing;  // brokers that did not tell, and why
};

class ConditionReader {
 public:
  // Both outlive it. It has connections of its own: what is asked behind a slow answer waits for
  // it.
  ConditionReader(const WebEnv& env, Network* network)
      : loop_(env.loop), cluster_(env.cluster), brokers_(env, network) {}

  static constexpr Micros kPatience = std::chrono::seconds(1);
  // So long an answer is taken again: pages are fetched anew every few seconds, by many.
  static constexpr Micros kLasting = std::chrono::seconds(2);

  // `done` runs once, within kPatience.
  void Read(absl::AnyInvocable<void(std::shared_ptr<const Condition>)> done);

 private:
  struct Asking;

  void Ask();
  void AskBroker(NodeId broker, const std::shared_ptr<Asking>& asking);
  void Finish(const std::shared_ptr<Asking>& asking);

  EventLoop* const loop_;
  const ClusterHealth* const cluster_;
  BrokerCaller brokers_;
  std::vector<absl::AnyInvocable<void(std::shared_ptr<const Condition>)>> waiting_;
  std::shared_ptr<const Condition> last_;
  MonoTime read_at_;  // `last_`
  Guard guard_;
};

}  // namespace quorate
