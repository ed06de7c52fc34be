// broker/log_teller.h
//
// LogTeller tells the controller how far the logs of this broker go, for partitions that await that
// (metadata/partition_health.h), again and again until they have leaders. It does nothing
// otherwise.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <set>
#include <utility>

#include "base/guard.h"
#include "broker/control/calling_broker.h"
#include "broker/control/controller_channel.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"

namespace quorate {

class EventLoop;
class ReplicaManager;

class LogTeller {
 public:
  // All pointers outlive it.
  struct Env {
    EventLoop* loop;
    ControllerChannel* channel;
    const ReplicaManager* replicas;
    CallingBroker caller;
  };
  explicit LogTeller(Env env) : env_(std::move(env)) {}
  ~LogTeller();

  // As ReplicaManager::ApplyImage, after it.
  void OnImage(const MetadataImage& image, const MetadataDelta& delta);

 private:
  void TellSoon();
  void Tell();

  const Env env_;
  std::set<TopicPartition> awaited_;
  bool is_busy_ = false;  // a timer or a call is under way
  ControllerCallId call_ = ControllerCallId::kNone;
  Guard guard_;
};

}  // namespace quorate
