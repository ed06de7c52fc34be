// broker/log_reporter.h
//
// LogReporter reports this broker's logs to the controller, for partitions that are elected by
// their logs (metadata/partition_recovery.h). It reports a log as soon as that is open, and repeats
// the report until there is a leader, because a new controller knows none.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <functional>
#include <utility>

#include "base/clock.h"
#include "base/guard.h"
#include "base/timer_id.h"
#include "broker/control/calling_broker.h"
#include "broker/control/controller_channel.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"

namespace quorate {

class EventLoop;
class ReplicaManager;

class LogReporter {
 public:
  // All pointers outlive it.
  struct Env {
    EventLoop* loop;
    ControllerChannel* channel;
    const ReplicaManager* replicas;
    CallingBroker caller;
    // Whether the log directory with this id works, only hangs, or lacks the space for a replay.
    std::function<bool(const Uuid&)> is_directory_intact;
  };
  explicit LogReporter(Env env) : env_(std::move(env)) {}
  ~LogReporter();

  // As ReplicaManager::ApplyImage, after it.
  void OnImage(const MetadataImage& image, const MetadataDelta& delta);

 private:
  void ReportAfter(Micros delay);
  void Report();

  const Env env_;
  TopicPartitionSet awaited_;
  TopicPartitionSet due_;   // those of awaited_ that this round has not reported yet
  MonoTime next_round_;     // when all are due again
  bool is_active_ = false;  // the controller does not count a fenced broker's reports
  TimerId timer_ = TimerId::kNone;
  ControllerCallId call_ = ControllerCallId::kNone;
  Guard guard_;
};

}  // namespace quorate
