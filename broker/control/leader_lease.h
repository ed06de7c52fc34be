// broker/control/leader_lease.h
//
// LeaderLease tells whether this broker may acknowledge a write without its followers (acks=1). The
// controller moves no leadership of a silent broker within the session timeout of a heartbeat, so
// the lease counts from the sending of each heartbeat that was answered.
//
//   held --no response in time, or the loop stood still--> lapsed --response and its metadata-->
//   held
//                                                            '--no controller is reached--> waived
//
// A waived lease lets writes continue, as they do in Kafka without a controller.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <functional>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"
#include "base/task.h"
#include "base/timer_id.h"

namespace quorate {

class EventLoop;

// The broker's own, cautious view of its lease at the active controller.
class LeaderLease {
 public:
  // Ten round trips of a slow network; a longer session timeout takes its place.
  static constexpr Micros kMinPatience = Millis(3000);
  // After standing still, the broker waits as long again, up to this. It has probably been replaced
  // by then, and its own controller may need several slow fsyncs to step down and name the new one.
  static constexpr Micros kMaxPatienceAfterStall = Millis(9000);

  // A controller's response to a heartbeat.
  struct Grant {
    MonoTime sent;       // of the heartbeat
    Micros duration{0};  // zero: the controller is too old to tell
    LogIndex index{0};   // the leaderships that the broker has lost were moved before it
    bool is_fenced = false;
  };

  // `renew` asks for a heartbeat now.
  LeaderLease(EventLoop* loop, Micros duration, std::function<void()> renew);
  ~LeaderLease() { Stop(); }
  LeaderLease(const LeaderLease&) = delete;
  LeaderLease& operator=(const LeaderLease&) = delete;

  bool IsHeld();
  // True if the lease is held or waived.
  bool MayAcknowledge();
  // Runs `task` once that holds, never within the call.
  void Await(Task task);

  void OnGrant(const Grant& grant);
  // The partitions have applied the metadata before `index`.
  void OnApplied(LogIndex index);
  // The broker sends no more heartbeats. Tasks that wait are dropped.
  void Stop();

 private:
  // Notices that the loop has stood still, and returns the time.
  MonoTime Wake();
  void Tick();
  void MaybeRelease();

  EventLoop* const loop_;
  const std::function<void()> renew_;
  Micros duration_;
  MonoTime valid_until_;
  LogIndex needed_{0};  // the lease counts only once this is applied
  LogIndex applied_{0};
  MonoTime awake_at_;          // when the loop last ran
  MonoTime woke_at_;           // when it last continued after standing still
  MonoTime asking_since_;      // without a response, and without standing still
  Micros stood_still_{0};      // the longest time since the last response
  std::vector<Task> waiting_;  // at most one for each partition
  TimerId timer_ = TimerId::kNone;
};

}  // namespace quorate
