// Metrics that the metadata says, and those of the quorum that keeps it.
#include <algorithm>

#include "absl/algorithm/container.h"
#include "base/network.h"
#include "console/metric_groups.h"

namespace quorate {
namespace {

void WriteCountsHere(const ClusterHealth& health, MetricsText* out) {
  const ClusterHealth::Counts& led = health.led_here();
  out->One("kafka_server_replicamanager_leadercount", kGauge, "Partitions that this broker leads.",
           led.partitions);
  out->One("kafka_server_replicamanager_partitioncount", kGauge,
           "Partitions with a replica on this broker.", health.replicas_here());
  out->One("kafka_server_replicamanager_underreplicatedpartitions", kGauge,
           "Partitions led here of which a replica is not in sync.", led.under_replicated);
  out->One("kafka_server_replicamanager_underminisrpartitioncount", kGauge,
           "Partitions led here with fewer replicas in sync than min.insync.replicas.",
           led.under_min_isr);
  out->One("kafka_server_replicamanager_atminisrpartitioncount", kGauge,
           "Partitions led here with just as many replicas in sync as min.insync.replicas.",
           led.at_min_isr);
  out->One("kafka_server_replicamanager_reassigningpartitions", kGauge,
           "Partitions led here that move to other brokers.", led.moving);
  const BrokerImage* const self = health.image()->FindBroker(health.self());
  out->One("kafka_log_logmanager_offlinelogdirectorycount", kGauge,
           "Log directories that have failed since this broker started.",
           self == nullptr ? 0 : static_cast<int64_t>(self->failed_directories.size()));
  out->One("kafka_controller_controllerstats_uncleanleaderelections_total", kCounter,
           "Elections by which this broker leads a partition although records may be lost.",
           health.unclean_elections());
}

void WriteChannel(const QuorumReading& quorum, MetricsText* out) {
  out->One("kafka_server_raftchannelmetrics_request_total", kCounter,
           "Requests to other members of the quorum.", quorum.requests);
  out->One("kafka_server_raftchannelmetrics_response_total", kCounter, "Their responses.",
           quorum.answers);
  out->One("kafka_server_raftchannelmetrics_outgoing_byte_total", kCounter,
           "Bytes of requests to other members of the quorum.", quorum.bytes_out);
  out->One("kafka_server_raftchannelmetrics_incoming_byte_total", kCounter,
           "Bytes of their responses.", quorum.bytes_in);
}

int64_t ServingBrokers(const MetadataImage& image) {
  return absl::c_count_if(image.brokers(), [](const auto& one) { return !one.second.fenced; });
}

}  // namespace

void WriteClusterCounts(const ClusterHealth& health, bool is_active_controller, MonoTime now,
                        MetricsText* out) {
  WriteCountsHere(health, out);
  const MetadataImage& image = *health.image();
  const int64_t active = ServingBrokers(image);
  const auto fenced = static_cast<int64_t>(image.brokers().size()) - active;
  // As in Apache Kafka the other controllers say 0.
  const int64_t tells = is_active_controller ? 1 : 0;
  out->One("kafka_controller_kafkacontroller_activecontrollercount", kGauge,
           "1 on the active controller.", tells);
  out->One("kafka_controller_kafkacontroller_activebrokercount", kGauge,
           "Brokers that serve; 0 but on the active controller.", tells * active);
  out->One("kafka_controller_kafkacontroller_fencedbrokercount", kGauge,
           "Brokers that are registered and do not serve; 0 but on the active controller.",
           tells * fenced);
  out->One("kafka_controller_kafkacontroller_globaltopiccount", kGauge,
           "Topics; 0 but on the active controller.",
           tells * static_cast<int64_t>(image.topics().size()));
  out->One("kafka_controller_kafkacontroller_globalpartitioncount", kGauge,
           "Partitions; 0 but on the active controller.", tells * health.all().partitions);
  out->One("kafka_controller_kafkacontroller_offlinepartitionscount", kGauge,
           "Partitions without a leader; 0 but on the active controller.",
           tells * health.all().offline);
  if (!is_active_controller) return;
  MonoTime oldest = now;
  for (const auto& [id, trouble] : health.troubled()) oldest = std::min(oldest, trouble.since);
  out->OneReal("quorate_unhealthy_partition_age_seconds", kGauge,
               "For how long some partition has lacked a leader or replicas, as far as the active "
               "controller has seen it; 0: none does.",
               std::chrono::duration<double>(now - oldest).count());
}

void WriteTopics(const ClusterHealth& health, bool is_active_controller, MetricsText* out) {
  if (!is_active_controller) return;
  const MetadataImage& image = *health.image();
  out->One("kafka_brokers", kGauge, "Brokers that serve.", ServingBrokers(image));
  out->Begin("kafka_broker_info", kGauge, "The registered brokers; 1 if it serves.");
  for (const auto& [id, broker] : image.brokers()) {
    if (broker.listeners.empty()) continue;
    const BrokerListener& at = broker.listeners.front();
    const std::string address = Endpoint{at.host, at.port}.ToString();
    out->Add(Label("id", std::to_string(id.value())) + "," + Label("address", address),
             broker.fenced ? 0 : 1);
  }
  out->Begin("kafka_topic_partitions", kGauge, "Partitions of the topic.");
  for (const auto& [name, id] : image.topic_ids()) {
    out->Add(Label("topic", name), static_cast<int64_t>(image.FindTopic(id)->partitions.size()));
  }
}

void WriteQuorum(const QuorumReading& quorum, NodeId self, const MetadataImage& image,
                 MetricsText* out) {
  out->One("kafka_server_raftmetrics_current_leader", kGauge,
           "The active controller's number; -1: none is known.", quorum.leader.value());
  out->One("kafka_server_raftmetrics_current_epoch", kGauge, "The quorum's term.",
           quorum.term.value());
  out->One("kafka_server_raftmetrics_current_vote", kGauge,
           "The node that this node voted for in the term; -1: none.", quorum.vote.value());
  out->One("kafka_server_raftmetrics_high_watermark", kGauge,
           "Where the committed part of the metadata log ends.", quorum.committed.value());
  out->One("kafka_server_raftmetrics_log_end_offset", kGauge, "Where the metadata log ends.",
           quorum.log_end.value());
  out->Begin("kafka_server_raftmetrics_current_state", kGauge, "1 for the state this node is in.");
  out->Add(Label("current_state", quorum.state), 1);
  WriteChannel(quorum, out);
  out->One("quorate_metadata_lag_records", kGauge,
           "Committed records of the metadata log that this node has not taken in.",
           std::max<int64_t>(quorum.committed - image.index(), 0));
  out->One("quorate_metadata_stuck", kGauge,
           "1 if this node cannot follow the metadata log any more; its log says why.",
           quorum.stuck.empty() ? 0 : 1);
  if (quorum.leader != self) return;
  out->Begin(
      "quorate_quorum_replica_lag_seconds", kGauge,
      "How long ago the node had all of the metadata log, as the active controller sees it.");
  for (const QuorumReplicaReading& replica : quorum.replicas) {
    if (!replica.since_caught_up.has_value()) continue;
    out->AddReal(Label("node", std::to_string(replica.node.value())) + "," +
                     Label("voter", replica.voter ? "true" : "false"),
                 std::chrono::duration<double>(*replica.since_caught_up).count());
  }
}

}  // namespace quorate
