// broker/replica/follower/leader_contact.h
//
// LeaderContact tells whether a fetcher still hears from its leader. A follower that does not may
// have left the ISR without knowing it, so it stops serving consumers (scenario A24).
//
// Thread-compatible: owned by a ReplicaFetcher.
#pragma once

#include <functional>
#include <utility>

#include "base/clock.h"
#include "base/event_loop.h"
#include "broker/replica/timer.h"

namespace quorate {

// Holds from a response until the connection breaks, or the leader is silent for too long.
class LeaderContact {
 public:
  LeaderContact(EventLoop* loop, Micros silence_max, std::function<void()> on_lost)
      : loop_(loop), silence_max_(silence_max), on_lost_(std::move(on_lost)), timer_(loop) {}

  bool holds() const { return timer_.is_set(); }

  void OnResponse() {
    holds_until_ = loop_->Now() + silence_max_;
    if (!holds()) Arm();
  }
  void Lose() {
    if (!holds()) return;
    timer_.Cancel();
    on_lost_();
  }

 private:
  void Arm() {
    timer_.RunAt(holds_until_, [this] { loop_->Now() < holds_until_ ? Arm() : on_lost_(); });
  }

  EventLoop* const loop_;
  const Micros silence_max_;
  const std::function<void()> on_lost_;
  MonoTime holds_until_;
  Timer timer_;  // set exactly while the contact holds
};

}  // namespace quorate
