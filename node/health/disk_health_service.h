// node/health/disk_health_service.h
//
// DiskHealthService serves Controller.DescribeDisk: what a controller's disk is waiting for, and
// which of its fsyncs were slow lately. It runs on the lease loop, so it responds while the Raft
// loop is blocked, and whether or not a controller is active.
//
// Thread-compatible: owned by that loop. Nothing here logs, because the log may be on that disk.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <string>

#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "base/rpc.h"
#include "broker/control/stall_meter.h"

namespace quorate {

// Destroy it after its loop has stopped, or on that loop's thread.
class DiskHealthService {
 public:
  // A blocked loop shows only by not running a task, so a response may wait this long for it.
  static constexpr Millis kLoopPatience{1000};
  static constexpr Millis kSlowSyncMemory{25'000};
  static constexpr size_t kMaxSlowSyncs = 100;

  // Registers the method. All pointers outlive the service.
  DiskHealthService(NodeId node, EventLoop* loop, StallMeter* stalls, RpcServer* server);

  void NoteSlowSync(const std::string& path, Micros took);

 private:
  // A slow fsync that has returned.
  struct EndedSync {
    MonoTime ended;
    Micros took;
    std::string path;
  };

  void Describe(std::unique_ptr<RpcCall> call, MonoTime asked);

  const NodeId node_;
  EventLoop* const loop_;
  StallMeter* const stalls_;
  std::deque<EndedSync> slow_syncs_;  // oldest first
  Guard guard_;
};

}  // namespace quorate
