// broker/replica/follower/throttles.h
//
// Throttles has what slows the copying of replicas on this broker. A replica that is in sync, or
// for which the high watermark waits, is never slowed: producers would be.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include "broker/replica/follower/move_speed.h"
#include "broker/replica/follower/throttle.h"

namespace quorate {

struct Throttles {
  explicit Throttles(EventLoop* loop) : leader(loop), follower(loop), moves(loop) {}

  Throttle leader;    // leader.replication.throttled.rate
  Throttle follower;  // follower.replication.throttled.rate
  Throttle moves;     // at the share of `move_speed`
  MoveSpeed move_speed;
};

}  // namespace quorate
