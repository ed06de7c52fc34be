// chaos/broker_holds.h
//
// BrokerHolds has the times in which the proxy keeps clients from a broker that runs: an outage,
// and the warm-up of a broker that accepts connections before it serves them.
//
// Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

#include "base/clock.h"
#include "chaos/event_timing.h"

namespace quorate::chaos {

// A broker is its ID, or kAllNodes. What is added for kAllNodes holds for each broker.
class BrokerHolds {
 public:
  enum class Kind {
    kUnreachable,  // connections are refused
    kOnlyLookups,  // a request for anything but versions, metadata or a coordinator closes them
    kWarmUp,       // requests wait until it ends
  };

  // It begins `after` so long. Of two that overlap, the later end counts.
  void Add(int32_t broker, Kind kind, MonoTime now, Micros after, Micros length) {
    std::erase_if(holds_, [now](const auto& one) { return one.second.end <= now; });
    holds_.emplace(broker, Hold{kind, now + after, now + after + length});
  }

  // For how long the broker is still held in this way; 0 if it is not.
  Micros Remaining(int32_t broker, Kind kind, MonoTime now) const {
    Micros remaining{0};
    for (const auto& [held, hold] : holds_) {
      if ((held == broker || held == kAllNodes) && hold.kind == kind && hold.begin <= now)
        remaining = std::max(remaining, hold.end - now);
    }
    return remaining;
  }

 private:
  // One call of Add.
  struct Hold {
    Kind kind;
    MonoTime begin;
    MonoTime end;
  };

  std::multimap<int32_t, Hold> holds_;
};

}  // namespace quorate::chaos
