// Metrics of single partitions. There can be very many: what there is to say of one is put together
// once, and then written metric by metric.
#include <array>

#include "console/metric_groups.h"

namespace quorate {
namespace {

// Who tells a metric of a partition.
enum Teller {
  kReplica = 1,  // each broker that has one
  kLeader = 2,
  kOneNode = 4,  // its leader or, if there is none, the active controller
};

struct PartitionMetric {
  const char* name;
  Teller teller;
  const char* help;
};
constexpr std::array<PartitionMetric, 12> kMetrics = {{
    {"kafka_log_log_size", kReplica, "Bytes of this broker's replica."},
    {"kafka_topic_partition_current_offset", kLeader, "The end offset visible to consumers."},
    {"kafka_topic_partition_oldest_offset", kLeader, "Where the partition begins."},
    {"kafka_topic_partition_leader", kOneNode, "The broker that leads; -1: none."},
    {"kafka_topic_partition_leader_is_preferred", kOneNode, "1 if the first replica leads."},
    {"kafka_topic_partition_replicas", kOneNode, "Replicas."},
    {"kafka_topic_partition_in_sync_replica", kOneNode, "Replicas in sync."},
    {"kafka_topic_partition_under_replicated_partition", kOneNode,
     "1 if a replica is not in sync."},
    // The same two under the names of Apache Kafka's own metrics.
    {"kafka_cluster_partition_replicascount", kOneNode, "Replicas."},
    {"kafka_cluster_partition_insyncreplicascount", kOneNode, "Replicas in sync."},
    {"kafka_cluster_partition_underminisr", kOneNode,
     "1 if fewer replicas are in sync than min.insync.replicas."},
    {"kafka_cluster_partition_atminisr", kOneNode,
     "1 if just as many replicas are in sync as min.insync.replicas."},
}};

struct Row {
  std::string labels;
  int tellers = 0;                              // which of them this node is
  std::array<int64_t, kMetrics.size()> values;  // in the order of kMetrics
};

// `replica`: the one here, if there is one.
Row RowFor(const TopicImage& topic, PartitionIndex index, const PartitionState& state,
           const ReplicaReading& replica, int tellers, const ClusterHealth& cluster) {
  const PartitionHealth health = HealthOf(state, cluster.min_insync_replicas(topic.id));
  return {Label("topic", topic.name) + ",partition=\"" + std::to_string(index.value()) + "\"",
          tellers,
          {replica.bytes, replica.high_watermark.value(), replica.log_start.value(),
           state.leader.value(), state.leader == state.replicas.front() ? 1 : 0,
           static_cast<int64_t>(state.replicas.size()), static_cast<int64_t>(state.isr.size()),
           health.under_replicated ? 1 : 0, static_cast<int64_t>(state.replicas.size()),
           static_cast<int64_t>(state.isr.size()), health.under_min_isr ? 1 : 0,
           health.at_min_isr ? 1 : 0}};
}

}  // namespace

void WritePartitions(const std::vector<ReplicaReading>& replicas, const ClusterHealth& cluster,
                     NodeId self, bool is_active_controller, MetricsText* out) {
  const MetadataImage& image = *cluster.image();
  std::vector<Row> rows;
  rows.reserve(replicas.size());
  const TopicImage* topic = nullptr;  // partitions of one come one after the other
  for (const ReplicaReading& replica : replicas) {
    if (topic == nullptr || topic->id != replica.id.topic_id) {
      topic = image.FindTopic(replica.id.topic_id);
    }
    const PartitionState* const state =
        topic == nullptr ? nullptr : topic->FindPartition(replica.id.partition);
    if (state == nullptr) continue;  // it was deleted just now
    const bool leads = replica.leads && state->leader == self;
    const int tellers = kReplica | (leads ? kLeader | kOneNode : 0);
    rows.push_back(RowFor(*topic, replica.id.partition, *state, replica, tellers, cluster));
  }
  if (is_active_controller) {
    for (const auto& [id, trouble] : cluster.troubled()) {
      if (!trouble.health.offline) continue;
      const TopicImage& of = *image.FindTopic(id.topic_id);
      rows.push_back(
          RowFor(of, id.partition, *of.FindPartition(id.partition), {}, kOneNode, cluster));
    }
  }
  for (size_t i = 0; i < kMetrics.size(); ++i) {
    out->Begin(kMetrics[i].name, MetricsText::kGauge, kMetrics[i].help);
    for (const Row& row : rows) {
      if ((row.tellers & kMetrics[i].teller) != 0) out->Add(row.labels, row.values[i]);
    }
  }
}

}  // namespace quorate
