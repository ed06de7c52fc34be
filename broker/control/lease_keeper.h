// broker/control/lease_keeper.h
//
// LeaseKeeper renews the broker's lease while its heartbeats are overdue: because the data loop is
// blocked in a write, or because it does not know the active controller yet. The keeper has a loop
// that never waits for a disk, and calls all controllers, since the node's Raft loop may be blocked
// too. Each call reports the stall, and the controller decides when that has lasted too long.
//
//   data loop: heartbeat answered --Postpone--> lease loop: timer --overdue-->
//   Controller.RenewLease
//
// Thread-safe: the methods post to the lease loop, which owns all state. Nothing here logs, because
// the log may be on the stalled disk.
#pragma once

#include <map>
#include <string>

#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "base/network.h"
#include "base/rpc.h"
#include "base/timer_id.h"
#include "broker/control/stall_meter.h"

namespace quorate {

class EventLoop;

// Destroy it after its loop has stopped, or on that loop's thread.
class LeaseKeeper {
 public:
  // All pointers outlive the keeper.
  struct Env {
    EventLoop* loop = nullptr;
    RpcClient* rpc = nullptr;
    StallMeter* stalls = nullptr;
    std::string cluster_id;
    NodeId broker = kNoNode;
    Micros heartbeat_interval{0};
  };
  explicit LeaseKeeper(Env env);

  // A controller has just answered this registration.
  void Postpone(BrokerEpoch epoch, std::map<NodeId, Endpoint> controllers);
  // The broker sends no more heartbeats.
  void Stop();

 private:
  void RenewAfter(Micros wait);
  void Renew();

  const Env env_;
  BrokerEpoch epoch_ = kNoBrokerEpoch;
  std::map<NodeId, Endpoint> controllers_;
  std::map<NodeId, RpcCallId> calls_;  // under way; one for each controller
  TimerId timer_ = TimerId::kNone;
  Guard guard_;
};

}  // namespace quorate
