// console/metrics_pages.h
//
// MetricsPages writes /metrics, with all there is to tell, and /public_metrics, without what grows
// with partitions and consumer groups.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/clock.h"
#include "base/metrics.h"
#include "console/cluster_health.h"
#include "console/end_history.h"
#include "console/metrics_text.h"
#include "console/node_reader.h"
#include "console/node_view.h"
#include "console/router.h"
#include "console/window.h"

namespace quorate {

class MetricsPages {
 public:
  // How many partitions and how many offsets of groups are told one by one.
  static constexpr size_t kMostReplicas = 10'000;
  static constexpr size_t kMostPositions = 10'000;
  // How many offsets count towards the sums of their group and topic.
  static constexpr size_t kMostSummedPositions = 200'000;

  struct Env {  // all outlive it and the routers
    NodeReader* reader = nullptr;
    const NodeView* node = nullptr;
    const ClusterHealth* cluster = nullptr;
    const Clock* clock = nullptr;
    NodeId self;
    std::string version;
    int unreadable_directories = 0;
  };
  explicit MetricsPages(Env env)
      : env_(std::move(env)), born_(env_.clock->Now()), earlier_(born_) {}

  void AddTo(Router* router);

 private:
  // What rates and quantiles of the last minutes are made of.
  struct Counted {
    std::map<std::string_view, TimeHistogram> requests;
    TimeHistogram syncs;
    double data_loop_cpu = 0;
    double stream_loops_cpu = 0;
  };
  // How far the metadata log was at the last scrape.
  struct LogMark {
    MonoTime time;
    Term term;
    LogIndex end;
    TimeHistogram commits;
  };

  std::string Write(const NodeReadings& readings, bool whole);
  void WriteNode(const ProcessReading& process, MetricsText* out) const;
  void WriteLogRates(const QuorumReading& quorum, MetricsText* out);
  void WriteIdle(const ProcessReading& process, const Window<Counted>::Moment& before,
                 MetricsText* out) const;
  void WriteLeftOut(const BrokerReadings& broker, MetricsText* out) const;
  void NoteEnds(const BrokerReadings& broker);

  const Env env_;
  const MonoTime born_;
  Window<Counted> earlier_;
  std::optional<LogMark> mark_;
  size_t longest_ = 0;  // of the pages written so far
  std::map<std::pair<std::string, PartitionIndex>, EndHistory> ends_;  // of what groups read
};

}  // namespace quorate
