#include "node/health/disk_health_service.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/printable.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

constexpr Millis kLoopProbePause{10};

}  // namespace

DiskHealthService::DiskHealthService(NodeId node, EventLoop* loop, StallMeter* stalls,
                                     RpcServer* server)
    : node_(node), loop_(loop), stalls_(stalls) {
  server->Register("Controller.DescribeDisk", loop, [this](std::unique_ptr<RpcCall> call) {
    Describe(std::move(call), loop_->Now());
  });
}

void DiskHealthService::NoteSlowSync(const std::string& path, Micros took) {
  loop_->AssertOnLoop();
  if (slow_syncs_.size() == kMaxSlowSyncs) slow_syncs_.pop_front();
  slow_syncs_.push_back({loop_->Now(), took, IsUtf8(path) ? path : ""});
  QCHECK_LE(slow_syncs_.size(), kMaxSlowSyncs);
}

void DiskHealthService::Describe(std::unique_ptr<RpcCall> call, MonoTime asked) {
  pb::DescribeDiskResponse response;
  response.set_node_id(node_.value());
  stalls_->Measure(response.mutable_stall());
  const Millis blocked(response.stall().loop_ms());
  const bool is_stalled = std::max(blocked, Millis(response.stall().io_ms())) >= kLoopPatience;
  // The first measurement may only have posted its tasks. A loop that works through fsyncs neither
  // runs them nor counts as blocked for long, so the wait has an end of its own.
  const Micros waited = loop_->Now() - asked;
  const bool is_known = waited >= kLoopProbePause && blocked == Millis(0);
  if (!is_stalled && !is_known && waited < kLoopPatience + kLoopProbePause) {
    loop_->RunAfter(kLoopProbePause, guard_.Wrap([this, call = std::move(call), asked]() mutable {
      Describe(std::move(call), asked);
    }));
    return;
  }
  for (const EndedSync& sync : slow_syncs_) {
    if (loop_->Now() - sync.ended >= kSlowSyncMemory) continue;
    response.set_slow_syncs(response.slow_syncs() + 1);
    if (sync.took / Millis(1) <= response.longest_sync_ms()) continue;
    response.set_longest_sync_ms(sync.took / Millis(1));
    response.set_longest_sync_path(sync.path);
  }
  call->Reply(response.SerializeAsString());
}

}  // namespace quorate
