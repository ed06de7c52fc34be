// broker/control/lease_renewal.h
//
// LeaseRenewal is the part of the heartbeats that concerns the broker's lease. It adds the stall
// and the round trip to each request, and passes each response on to the LeaderLease and the
// LeaseKeeper.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <deque>
#include <functional>
#include <optional>

#include "base/clock.h"
#include "base/ids.h"
#include "broker/control/controller_channel.h"
#include "broker/control/leader_lease.h"
#include "broker/control/lease_keeper.h"

namespace quorate {

namespace pb {
class HeartbeatRequest;
class HeartbeatResponse;
}  // namespace pb

// What a broker's lease is renewed with.
struct LeaseSetup {
  Micros session_timeout = Millis(1500);
  // Without its loop there is no keeper, and without its meter no stall is reported.
  LeaseKeeper::Env keeper = {};
};

// Destroy it as a LeaseKeeper.
class LeaseRenewal {
 public:
  // `channel` outlives it. `renew` asks for a heartbeat now.
  LeaseRenewal(EventLoop* loop, const ControllerChannel* channel, const LeaseSetup& setup,
               std::function<void()> renew);

  LeaderLease& lease() { return lease_; }

  void AddTo(pb::HeartbeatRequest* request);
  // A controller has accepted the registration `epoch`.
  void OnRegistered(BrokerEpoch epoch);
  // REQUIRES: `response` has no error.
  void OnResponse(BrokerEpoch epoch, const pb::HeartbeatResponse& response, MonoTime sent);
  // The broker sends no more heartbeats.
  void Stop();

 private:
  EventLoop* const loop_;
  const ControllerChannel& channel_;
  StallMeter* const stalls_;
  LeaderLease lease_;
  std::optional<LeaseKeeper> keeper_;
  std::deque<Micros> round_trips_;  // of the last few heartbeats
};

}  // namespace quorate
