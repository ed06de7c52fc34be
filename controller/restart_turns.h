// controller/restart_turns.h
//
// RestartTurns lets nodes stop one at a time. Two nodes that each find it safe to stop can cause an
// outage together, so the one that is told to go holds the turn until it is back:
//
//   free --Take, and it is safe--> held --its broker is fenced--> away --it is unfenced--> free
//
// The turn also becomes free after kHold if the node has not left, and after kAbsence if it has.
//
// It also knows which brokers have just started. Clients may still use their old addresses, so they
// get no leadership back, and no other node gets a turn, until the return delay is over.
//
// Nothing is in the metadata log, so a new controller first waits for kSettle.
//
// Thread-compatible: owned by the controller loop.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "base/clock.h"
#include "metadata/metadata_image.h"
#include "metadata/restart_check.h"
#include "raft/raft_status.h"

namespace quorate {

// One controller's view of the restarts in its cluster.
class RestartTurns {
 public:
  // Longer than a broker hands over its partitions before it tells the controller.
  static constexpr Micros kHold = Millis(12'000);
  static constexpr Micros kAbsence = Millis(60'000);
  static constexpr Micros kSettle = Millis(2000);

  RestartTurns(Micros return_delay, Micros new_address_delay)
      : return_delay_(return_delay), new_address_delay_(new_address_delay) {}

  // The next start of this broker gets `new_address_delay` in place of the return delay.
  void NoteNewAddress(NodeId broker) { moved_.insert(broker); }

  // Call it when the brokers have changed, also while this controller is not active.
  void Observe(const MetadataImage& image, MonoTime now);
  // This controller becomes active.
  void Begin(MonoTime now);

  // The brokers that were unfenced within the return delay.
  std::set<NodeId> JustStarted(MonoTime now) const;

  // What `node` waits for although `check` alone may allow its restart. Empty: nothing.
  std::string ObstacleFor(NodeId node, const RestartCheck& check, const MetadataImage& image,
                          const QuorumStatus& quorum, MonoTime now) const;

  // If the result has nothing to wait for, `node` may stop.
  RestartCheck Take(NodeId node, const MetadataImage& image, const QuorumStatus& quorum,
                    MonoTime now);

 private:
  struct Start {
    BrokerEpoch epoch;
    MonoTime delayed_until;
  };
  struct Turn {
    NodeId node;
    BrokerEpoch epoch;  // kNoBrokerEpoch: the node is no broker, or a drained one
    MonoTime until;
    bool is_away = false;
  };

  const Micros return_delay_;
  const Micros new_address_delay_;
  std::set<NodeId> moved_;          // registered at a new address, and not unfenced yet
  std::map<NodeId, Start> starts_;  // of the registered brokers that have been unfenced
  std::optional<Turn> turn_;
  MonoTime settled_at_;
};

}  // namespace quorate
