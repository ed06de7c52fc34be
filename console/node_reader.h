// console/node_reader.h
//
// NodeReader asks the node's loops, and waits no longer than `patience`: a page is there also when
// a loop stands still, without what that loop knows.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "base/clock.h"
#include "base/guard.h"
#include "console/node_view.h"

namespace quorate {

class EventLoop;

struct NodeReadings {
  std::optional<QuorumReading> quorum;  // nullopt: no answer
  std::optional<BrokerReadings> broker;
};

class NodeReader {
 public:
  // All outlive it.
  NodeReader(EventLoop* loop, NodeView* node, bool is_broker)
      : loop_(loop), node_(node), is_broker_(is_broker) {}

  static constexpr Micros kPatience = std::chrono::seconds(1);

  // The node's loops are asked from Begin to End only: before they have nothing to say, afterwards
  // they are being taken apart.
  void Begin() { runs_ = true; }
  void End() { runs_ = false; }
  bool runs() const { return runs_; }

  // `done` runs once, on the loop, within the call or later. See NodeView::ReadBroker.
  void Read(const ReadingLimits& limits, absl::AnyInvocable<void(NodeReadings)> done);
  // Names the loops that did not answer.
  void Ping(absl::AnyInvocable<void(std::vector<std::string_view> silent)> done);
  Micros DiskWait() const { return node_->DiskWait(); }

 private:
  EventLoop* const loop_;
  NodeView* const node_;
  const bool is_broker_;
  bool runs_ = false;
  Guard guard_;
};

}  // namespace quorate
