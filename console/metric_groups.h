// console/metric_groups.h
//
// The metrics of a node, in groups: each function writes those of one kind. Names are Apache
// Kafka's, as its JMX exporter and kafka_exporter have them, where there is one; else they begin
// with "quorate_". Each thing is told once, so that sums over all nodes are right: a partition by
// its leader, a group by its coordinator, the cluster's own numbers by the active controller.
//
// Pure.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"
#include "base/metrics.h"
#include "broker/readings/broker_readings.h"
#include "console/cluster_health.h"
#include "console/metrics_text.h"
#include "console/node_view.h"

namespace quorate {

// --- cluster_metrics.cc ---

// What is counted over all partitions, here and in the cluster.
void WriteClusterCounts(const ClusterHealth& health, bool is_active_controller, MonoTime now,
                        MetricsText* out);
void WriteTopics(const ClusterHealth& health, bool is_active_controller, MetricsText* out);
void WriteQuorum(const QuorumReading& quorum, NodeId self, const MetadataImage& image,
                 MetricsText* out);

// --- partition_metrics.cc ---

// Of `replicas`, and of partitions without a leader on the active controller.
void WritePartitions(const std::vector<ReplicaReading>& replicas, const ClusterHealth& cluster,
                     NodeId self, bool is_active_controller, MetricsText* out);

// --- broker_metrics.cc ---

void WriteTraffic(const BrokerReadings& broker, const MetadataImage& image, MetricsText* out);
// `earlier`: the times of a while ago, by name; quantiles are of what came since.
void WriteRequests(const BrokerReadings& broker,
                   const std::map<std::string_view, TimeHistogram>& earlier, MetricsText* out);
void WriteBroker(const BrokerReadings& broker, MetricsText* out);

// --- group_metrics.cc ---

// For how long a group that is at `position` has been behind.
using BehindFor = std::function<std::optional<Micros>(const GroupPosition& position)>;
// The first `detailed` offsets get series of their own. Beyond them, each group and topic has its
// sums, and the lag in seconds of its slowest partition.
void WriteGroups(const std::vector<GroupReading>& groups, size_t detailed,
                 const BehindFor& behind_for, MetricsText* out);

// --- process_metrics.cc ---

void WriteCertificates(const ShownCertificates& certificates, MetricsText* out);
void WriteProcess(const ProcessReading& process, MetricsText* out);
void WriteDisks(const std::vector<DirectoryReading>& directories, const TimeHistogram& syncs,
                const TimeHistogram& recent_syncs, MetricsText* out);

// Kafka's quantiles of a histogram, in milliseconds, as lines of the metric begun last.
void AddQuantiles(std::string_view labels, const TimeHistogram& times, MetricsText* out);

}  // namespace quorate
