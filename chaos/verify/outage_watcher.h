// chaos/verify/outage_watcher.h
//
// OutageWatcher keeps an OutageLog up to date. It asks one broker at a time for the metadata of all
// topics, and pauses for longer the more there are, so that its cost for the cluster is bounded.
//
// Thread-compatible: owned by one loop, which stops before it is destroyed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "chaos/verify/cluster_watcher.h"
#include "chaos/verify/outage_log.h"

namespace quorate::verify {

// See the top of this file.
class OutageWatcher {
 public:
  // A sample without `own_topic` is from a broker that lags behind. `excluded`: see OutageLog.
  // `cluster` outlives it.
  OutageWatcher(ClusterWatcher& cluster, std::string own_topic, OutageLog log);

  void Start() { Poll(); }
  void Begin() { log_.Begin(); }
  const OutageLog& log() const { return log_; }
  // When the request of the last complete sample was sent; MonoTime() before the first.
  MonoTime sampled_at() const { return sampled_at_; }
  const ClientTrouble& trouble() const { return client_.trouble(); }
  // As OutageLog::Describe, and how much it has watched.
  void Describe(MonoTime now, Observation* observation) const;

 private:
  // The brokers that were down at that time, and still are.
  std::set<int32_t> DownSince(MonoTime time) const;
  void Poll();
  void OnMetadata(MonoTime asked, const absl::StatusOr<kafka::MetadataResponse>& response);
  void DescribeTopics(MonoTime asked);
  void Wait(MonoTime since);

  const ClusterWatcher& cluster_;
  const std::string own_topic_;
  sim::SimClient client_;
  OutageLog log_;
  Micros period_;
  MonoTime sampled_at_;
  size_t seen_events_ = 0;  // of the cluster, at the last request
};

}  // namespace quorate::verify
