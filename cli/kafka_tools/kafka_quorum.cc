// kafka-metadata-quorum describe, and the connection that it shares with kafka-features.
#include "cli/kafka_tools/kafka_quorum.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/nodes.h"
#include "admin/quorum.h"
#include "base/error_reason.h"
#include "cli/kafka_tools/kafka_commands.h"
#include "cli/metadata/metadata_commands.h"
#include "cli/terminal/output.h"

namespace quorate {
namespace {

using QuorumPartition = kafka::DescribeQuorumResponse::PartitionData;
using QuorumReplica = kafka::DescribeQuorumResponse::ReplicaState;

struct DescribeQuorumOptions {
  ToolServers servers;
  bool status = false;
  bool replication = false;
  bool human_readable = false;
};

std::string ReplicasJson(const std::vector<QuorumReplica>& replicas,
                         const kafka::DescribeQuorumResponse& response) {
  std::vector<std::string> texts;
  for (const QuorumReplica& one : replicas) {
    std::string text = absl::StrFormat(R"({"id": %d)", one.replica_id);
    if (!one.replica_directory_id.is_zero())
      text += absl::StrFormat(R"(, "directoryId": "%s")", one.replica_directory_id.ToString());
    std::vector<std::string> endpoints;
    for (const auto& node : response.nodes) {
      for (const auto& at : node.listeners) {
        if (node.node_id == one.replica_id)
          endpoints.push_back(
              absl::StrFormat(R"("%s://%s")", at.name, Endpoint{at.host, at.port}.ToString()));
      }
    }
    if (!endpoints.empty())
      text += absl::StrFormat(R"(, "endpoints": [%s])", absl::StrJoin(endpoints, ", "));
    texts.push_back(text + "}");
  }
  return "[" + absl::StrJoin(texts, ", ") + "]";
}

void PrintQuorumStatus(const std::string& cluster_id, const kafka::DescribeQuorumResponse& response,
                       const QuorumReplica& leader) {
  const QuorumPartition& quorum = response.topics[0].partitions[0];
  const QuorumReplica& last =
      *std::ranges::min_element(quorum.current_voters, {}, &QuorumReplica::log_end_offset);
  int64_t lag_ms = &last == &leader ? 0 : -1;
  if (&last != &leader && leader.last_caught_up_timestamp >= 0 &&
      last.last_caught_up_timestamp >= 0)
    lag_ms = leader.last_caught_up_timestamp - last.last_caught_up_timestamp;
  const auto line = [](const char* name, const std::string& value) {
    PrintLine(absl::StrFormat("%-24s%s", name, value));
  };
  line("ClusterId:", cluster_id);
  line("LeaderId:", std::to_string(quorum.leader_id));
  line("LeaderEpoch:", std::to_string(quorum.leader_epoch));
  line("HighWatermark:", std::to_string(quorum.high_watermark));
  line("MaxFollowerLag:", std::to_string(leader.log_end_offset - last.log_end_offset));
  line("MaxFollowerLagTimeMs:", std::to_string(lag_ms));
  line("CurrentVoters:", ReplicasJson(quorum.current_voters, response));
  line("CurrentObservers:", ReplicasJson(quorum.observers, response));
}

void PrintQuorumReplication(const QuorumPartition& quorum, const QuorumReplica& leader,
                            bool human_readable) {
  std::vector<std::vector<std::string>> rows = {{"NodeId", "DirectoryId", "LogEndOffset", "Lag",
                                                 "LastFetchTimestamp", "LastCaughtUpTimestamp",
                                                 "Status"}};
  const auto time = [human_readable](int64_t ms) {
    return human_readable && ms >= 0
               ? absl::StrFormat("%d ms ago", std::max<int64_t>(WallNow() - ms, 0))
               : std::to_string(ms);
  };
  const auto add = [&](const QuorumReplica& one, const char* status) {
    rows.push_back({std::to_string(one.replica_id), one.replica_directory_id.ToString(),
                    std::to_string(one.log_end_offset),
                    std::to_string(leader.log_end_offset - one.log_end_offset),
                    time(one.last_fetch_timestamp), time(one.last_caught_up_timestamp), status});
  };
  add(leader, "Leader");
  for (const QuorumReplica& one : quorum.current_voters) {
    if (&one != &leader) add(one, "Follower");
  }
  for (const QuorumReplica& one : quorum.observers) add(one, "Observer");
  std::vector<size_t> widths(rows[0].size());
  for (const auto& row : rows) {
    for (size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  for (const auto& row : rows) {
    for (size_t i = 0; i < row.size(); ++i)
      Print(row[i] + std::string(widths[i] - row[i].size(), ' ') + "\t");
    PrintLine("");
  }
}

absl::Status DescribeAsKafkaDoes(const DescribeQuorumOptions& options) {
  if (options.status == options.replication)
    return absl::InvalidArgumentError("give either --status or --replication");
  if (options.status && options.human_readable)
    return absl::InvalidArgumentError("--human-readable is for --replication");
  std::string cluster_id;
  Q_ASSIGN_OR_RETURN(const auto client, ConnectTool(options.servers, &cluster_id));
  Q_ASSIGN_OR_RETURN(const auto response, RequestQuorum(*client, client->timeout_ms()));
  if (response.topics.size() != 1 || response.topics[0].partitions.size() != 1)
    return absl::DataLossError("the response does not describe the quorum");
  const QuorumPartition& quorum = response.topics[0].partitions[0];
  Q_RETURN_IF_ERROR(CheckAnswer(quorum));
  const auto leader =
      std::ranges::find(quorum.current_voters, quorum.leader_id, &QuorumReplica::replica_id);
  if (leader == quorum.current_voters.end())
    return absl::UnavailableError("the leader is leaving the voters; try again");
  options.status ? PrintQuorumStatus(cluster_id, response, *leader)
                 : PrintQuorumReplication(quorum, *leader, options.human_readable);
  return absl::OkStatus();
}

}  // namespace

void AddToolServers(Command command, ToolServers* servers) {
  AddServerOptions(command, &servers->client);
  command
      .Add("--bootstrap-controller", &servers->controllers, "Controllers, host:port[,host:port...]")
      .Excludes(command.Get("--bootstrap-server"));
}

absl::StatusOr<std::unique_ptr<AdminClient>> ConnectTool(const ToolServers& servers,
                                                         std::string* cluster_id) {
  const ClientOptions& options = servers.client;
  const bool to_controller = !servers.controllers.empty();
  Q_ASSIGN_OR_RETURN(auto client, AdminClient::Connect(
                                      to_controller ? options.access.AtUnknown(servers.controllers)
                                                    : options.access,
                                      options.timeout_ms));
  const auto described = to_controller ? DescribeControllers(*client) : DescribeCluster(*client);
  if (to_controller && HasReason(described.status(), ErrorReason::kListenerMismatch)) {
    return Reworded(described.status(), std::string(described.status().message()) +
                                            "; but a Quorate controller with TLS or ACLs serves "
                                            "only its nodes, so use --bootstrap-server there");
  }
  Q_ASSIGN_OR_RETURN(const auto cluster, described);
  *cluster_id = cluster.cluster_id;
  // A controller of Quorate asks the active one itself.
  if (!to_controller || client->access().server_kind() != ServerKind::kKafka) return client;
  for (const auto& one : cluster.brokers) {
    if (one.broker_id == cluster.controller_id)
      return AdminClient::Connect(client->access().At(Endpoint{one.host, one.port}.ToString()),
                                  options.timeout_ms);
  }
  return absl::UnavailableError("no controller is active");
}

void RegisterKafkaMetadataQuorum(Command app) {
  const auto options = std::make_shared<DescribeQuorumOptions>();
  Command describe =
      app.AddCommand("kafka-metadata-quorum",
                     "Describe the metadata quorum, with the flags and output of Kafka's tool")
          .AddCommand("describe", "Describe the metadata quorum");
  AddToolServers(describe, &options->servers);
  describe.AddFlag("--status", &options->status, "A summary");
  describe.AddFlag("--replication", &options->replication,
                   "The log end offset and lag of each replica");
  describe.AddFlag("--human-readable", &options->human_readable, "Show times as ages");
  describe.OnRun([options] {
    const absl::Status status = DescribeAsKafkaDoes(*options);
    return status.ok() ? +kExitDone
                       : ReportUnreached("quorum not described", status, options->servers.client);
  });
}

}  // namespace quorate
