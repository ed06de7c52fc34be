// broker/control/handover_channel.h
//
// HandoverChannel begins and ends the handovers (broker/replica/leader/handover.h) of this broker:
// those that heartbeat responses name, and those of its own shutdown. Heartbeats confirm the ready
// ones.
//
// A handover ends when the controller no longer names it, and the broker has applied what that
// controller had proposed by then. It also ends if no controller responds any more.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>

#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "base/task.h"
#include "base/timer_id.h"
#include "metadata/metadata_image.h"

namespace quorate {

class EventLoop;
class ReplicaManager;

namespace pb {
class HeartbeatRequest;
class HeartbeatResponse;
}  // namespace pb

// Bounded by the partitions.
class HandoverChannel {
 public:
  // For a shutdown's followers, and for a controller's next response.
  static constexpr Micros kTimeout = Millis(8000);

  // Both pointers outlive this. `heartbeat` asks for one now.
  HandoverChannel(EventLoop* loop, ReplicaManager* replicas, std::function<void()> heartbeat);

  void AddTo(pb::HeartbeatRequest* request) const;
  // REQUIRES: `response` has no error.
  void OnResponse(const pb::HeartbeatResponse& response);
  // The partitions have applied the metadata before `index`.
  void OnApplied(LogIndex index);
  // Hands over all leaderships, permanently. `done` runs later, when all are ready or after
  // kTimeout.
  void BeginShutdown(Task done);

 private:
  struct Entry {
    int64_t ticket = 0;  // 0: only the shutdown needs it
    bool has_begun = false;
    bool is_ready = false;
    std::optional<LogIndex> ends_at;
  };
  // Begins the handover, or notices that it has nothing left to wait for.
  void Advance(const TopicPartition& id, Entry& entry);
  void MarkReady(Entry& entry);
  void ScheduleReport();
  // Ends those that are due, or `all`.
  void EndHandovers(bool all);

  EventLoop* const loop_;
  ReplicaManager& replicas_;
  const std::function<void()> heartbeat_;
  std::map<TopicPartition, Entry> entries_;
  Term term_{0};  // of the newest response
  LogIndex applied_{0};
  TimerId silence_timer_ = TimerId::kNone;
  bool is_report_posted_ = false;
  bool is_shutting_down_ = false;
  Task on_all_ready_;
  Guard guard_;
};

}  // namespace quorate
