// quorate cluster info
#include "cli/cluster/cluster_commands.h"

#include <algorithm>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>

#include "absl/strings/str_format.h"
#include "admin/nodes.h"
#include "admin/topics.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/shared/freshness.h"
#include "cli/shared/listed_moves.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "client/blocking/admin_client.h"
#include "proto/kafka/messages/describe_cluster.h"
#include "proto/kafka/messages/metadata.h"

namespace quorate {
namespace {

using nlohmann::json;

constexpr int kReachMs = 1000;

struct ClusterView {
  kafka::DescribeClusterResponse cluster;
  kafka::MetadataResponse metadata;
  ListedMoves moves;
  // Why the broker's account may be an old one; OK if it is not.
  absl::Status fresh;
  // If it may be: the brokers that take connections.
  std::set<int32_t> reachable;
};

absl::StatusOr<ClusterView> ReadCluster(AdminClient& client, int timeout_ms) {
  ClusterView view;
  Q_ASSIGN_OR_RETURN(view.cluster, DescribeCluster(client, /*include_fenced=*/true));
  Q_ASSIGN_OR_RETURN(view.metadata, MetadataOfAll(client));
  view.fresh = CheckFresh(client, timeout_ms);
  if (view.fresh.ok()) {
    for (const auto& topic : view.metadata.topics) view.moves.AskAbout(topic, client);
    return view;
  }
  for (const auto& broker : view.cluster.brokers) {
    const std::string address = Endpoint{broker.host, broker.port}.ToString();
    const bool reached = CheckReachable(address, std::min(timeout_ms, kReachMs)).ok();
    if (reached) view.reachable.insert(broker.broker_id);
  }
  return view;
}

// Partitions led, held in sync, and held at all, by broker.
struct BrokerLoad {
  int leads = 0;
  int in_sync = 0;
  int replicas = 0;
};

struct ClusterHealth {
  std::map<int32_t, BrokerLoad> load;
  int topics = 0;
  int partitions = 0;
  int leaderless = 0;
  int under_replicated = 0;
};

ClusterHealth HealthOf(const ClusterView& view) {
  ClusterHealth health;
  for (const auto& topic : view.metadata.topics) {
    ++health.topics;
    for (const auto& partition : topic.partitions) {
      ++health.partitions;
      ++health.load[partition.leader_id].leads;
      for (int32_t id : partition.isr_nodes) ++health.load[id].in_sync;
      for (int32_t id : partition.replica_nodes) ++health.load[id].replicas;
      health.leaderless += partition.leader_id < 0;
      health.under_replicated +=
          partition.isr_nodes.size() < view.moves.Factor(topic.name.value_or(""), partition);
    }
  }
  return health;
}

void PrintAsJson(const ClusterView& view, ClusterHealth health) {
  json brokers = json::array();
  for (const auto& broker : view.cluster.brokers) {
    const BrokerLoad& load = health.load[broker.broker_id];
    brokers.push_back(
        {{"id", broker.broker_id},
         {"host", broker.host},
         {"port", broker.port},
         {"rack", broker.rack ? json(*broker.rack) : json()},
         {"fenced", broker.is_fenced},
         {"reachable", view.fresh.ok() ? json() : json(view.reachable.contains(broker.broker_id))},
         {"leads", load.leads},
         {"in_sync", load.in_sync},
         {"replicas", load.replicas}});
  }
  const json out = {{"schema", "quorate.cluster.info/1"},
                    {"cluster_id", view.cluster.cluster_id},
                    {"controller_active", view.fresh.ok()},
                    {"brokers", brokers},
                    {"topics", health.topics},
                    {"partitions", health.partitions},
                    {"leaderless_partitions", health.leaderless},
                    {"under_replicated_partitions", health.under_replicated},
                    {"moving_partitions", view.moves.size()}};
  PrintJson(out);
}

std::string StateOf(const ClusterView& view, int32_t broker, bool fenced) {
  if (view.fresh.ok()) return fenced ? "fenced" : "up";
  return view.reachable.contains(broker) ? "reachable" : "unreachable";
}

void PrintAsTable(const ClusterView& view, ClusterHealth health) {
  PrintLine(absl::StrFormat("Cluster %s: %s, %s", view.cluster.cluster_id,
                            Counted(health.topics, "topic"),
                            Counted(health.partitions, "partition")));
  PrintLine(absl::StrFormat(
      "Partitions without leader: %d, under-replicated: %d%s", health.leaderless,
      health.under_replicated,
      view.moves.size() == 0 ? "" : absl::StrFormat(", being reassigned: %d", view.moves.size())));
  std::vector<std::vector<std::string>> rows;
  for (const auto& broker : view.cluster.brokers) {
    const BrokerLoad& load = health.load[broker.broker_id];
    rows.push_back({std::to_string(broker.broker_id), Endpoint{broker.host, broker.port}.ToString(),
                    broker.rack.value_or("-"), StateOf(view, broker.broker_id, broker.is_fenced),
                    std::to_string(load.leads),
                    absl::StrFormat("%d/%d", load.in_sync, load.replicas)});
  }
  PrintTable({"BROKER", "ADDRESS", "RACK", "STATE", "LEADS", "IN-SYNC"}, rows);
}

int ClusterInfo(const ClientOptions& options) {
  const auto client = AdminClient::Connect(options.access, options.timeout_ms);
  if (!client.ok()) return ReportUnreached("cluster not described", client.status(), options);
  const absl::StatusOr<ClusterView> view = ReadCluster(**client, options.timeout_ms);
  if (!view.ok()) return ReportError("cluster not described", view.status());
  if (options.json()) {
    PrintAsJson(*view, HealthOf(*view));
  } else {
    PrintAsTable(*view, HealthOf(*view));
  }
  return view->fresh.ok() ? +kExitDone : ReportStale(**client, view->fresh);
}

}  // namespace

void RegisterClusterCommands(Command app) {
  Command cluster =
      app.AddCommand("cluster", "Inspect a cluster, set one up, or start one for tests");
  auto client = std::make_shared<ClientOptions>();
  Command describe = cluster.AddCommand("info", "Show the brokers with their state and load");
  AddClientOptions(describe, client.get());
  describe.OnRun([client] { return ClusterInfo(*client); });
  describe.Footer(
      "Exit code 3: no controller is active, so the output may be stale.\n"
      "Examples:\n"
      "  quorate cluster info\n"
      "  quorate cluster info -o json --bootstrap-server host1:9092,host2:9092");
  RegisterClusterInit(cluster);
  RegisterClusterFacts(cluster);
  RegisterKeptClusterCommands(cluster);
}

}  // namespace quorate
