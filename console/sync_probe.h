// console/sync_probe.h
//
// SyncProbe decides whether a broker has caught up, so that the next node may be restarted. Only
// what waiting can cure counts, or one broken partition would stop a rollout for good:
//
// * A partition without a leader, a replica that a reassignment is adding, and one on a failed disk
//   never count.
// * Replicas stop counting once none of them has advanced for kPatience, unless another broker's
//   restart would then block writes.
// * If every broker lags somewhere, the one with the lowest id passes. A load balancer that follows
//   this probe then still has a target.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/clock.h"
#include "broker/readings/broker_readings.h"
#include "console/cluster_health.h"

namespace quorate {

// The state behind /syncz.
class SyncProbe {
 public:
  static constexpr Micros kPatience = std::chrono::minutes(5);
  static constexpr Micros kMeasureInterval = std::chrono::seconds(30);

  struct Verdict {
    bool ok = true;
    std::string reason;
  };

  // `cluster` outlives this.
  explicit SyncProbe(const ClusterHealth* cluster) : cluster_(*cluster) {}

  // Whether the next call of Judge should get the readings of all replicas, which are costly.
  bool WantsReplicas(MonoTime now) const { return lag_ && now >= lag_->measure_at; }
  // `replicas` is empty unless they were read.
  Verdict Judge(const std::vector<ReplicaReading>& replicas, MonoTime now);

 private:
  // While this broker lags.
  struct Lag {
    MonoTime advanced_at;
    MonoTime measure_at;
    int64_t position = -1;  // a sum that changes when one of the lagging replicas gets records
  };

  const ClusterHealth& cluster_;
  std::optional<Lag> lag_;
};

}  // namespace quorate
