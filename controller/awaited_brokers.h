// controller/awaited_brokers.h
//
// AwaitedBrokers knows which brokers have left so recently that an automatic unclean election waits
// for their replicas. A broker is fenced within moments of a crash or a pause, and is often back a
// few seconds later with all its records.
//
// The times are kept in memory, by every controller. One that has just started waits anew.
//
// Thread-compatible: owned by the controller loop.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <utility>

#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "metadata/metadata_image.h"

namespace quorate {

class EventLoop;

// Until when each inactive broker is awaited.
class AwaitedBrokers {
 public:
  // `on_wait_over` runs from a timer, for each wait that has held up an election.
  AwaitedBrokers(EventLoop* loop, Micros delay, std::function<void()> on_wait_over)
      : loop_(loop), delay_(delay), on_wait_over_(std::move(on_wait_over)) {}

  // The committed `image` may have changed these brokers, or any.
  void OnCommitted(const MetadataImage& image, const std::set<NodeId>& changed);
  void OnReplaced(const MetadataImage& image);
  // Its unfencing is proposed, so that its next absence is a new one.
  void OnReturn(NodeId broker) { waits_.erase(broker); }

  // REQUIRES: the broker is not active.
  bool IsAwaited(NodeId broker);

 private:
  struct Wait {
    MonoTime until;
    bool has_timer = false;
  };
  Wait& WaitFor(NodeId broker);

  EventLoop* const loop_;
  const Micros delay_;
  const std::function<void()> on_wait_over_;
  std::map<NodeId, Wait> waits_;
  Guard guard_;
};

}  // namespace quorate
