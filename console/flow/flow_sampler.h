// console/flow/flow_sampler.h
//
// FlowSampler fills this broker's FlowBook, and answers from it. Start here.
//
//   every ten seconds: NodeReader --> FlowBook <-- a second later: the totals of the next two
//   brokers a page of any node: BrokerAsker --> ReadFlow to all brokers --> Answer --> ClusterFlow
//
// Nothing is on a disk: a broker's totals outlive its process in its neighbours.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "base/guard.h"
#include "base/ids.h"

namespace quorate {

class BrokerAsker;
class EventLoop;
class FlowBook;
class NodeReader;

class FlowSampler {
 public:
  // As many positions of groups as /metrics has.
  static constexpr size_t kMostPositions = 10'000;

  // All outlive it.
  FlowSampler(EventLoop* loop, NodeReader* reader, BrokerAsker* brokers, NodeId self);
  ~FlowSampler();

  // REQUIRES: the node is a broker.
  void Start();
  // As NodeAnswers::Answer, for ReadFlow. ERRORS to `done`: kUnavailable: the broker does not run.
  void Answer(const std::string& question,
              absl::AnyInvocable<void(absl::StatusOr<std::string>)> done);

 private:
  void AwaitSlot();
  void CopyNeighbours(int64_t slot);
  void Copy(const std::vector<NodeId>& brokers, int64_t last, int64_t slots, bool of_day);

  EventLoop* const loop_;
  NodeReader* const reader_;
  BrokerAsker* const brokers_;
  const NodeId self_;
  std::unique_ptr<FlowBook> book_;  // from Start on
  std::set<NodeId> copied_;         // neighbours that have told their whole past
  Guard guard_;
};

}  // namespace quorate
