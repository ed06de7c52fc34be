// quorate cluster id, quorate cluster api-versions: in the words of Kafka's tools, as scripts read
// them.
#include <algorithm>
#include <memory>
#include <string>

#include "absl/strings/str_format.h"
#include "admin/nodes.h"
#include "base/status_macros.h"
#include "cli/cluster/cluster_commands.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "client/blocking/admin_client.h"
#include "proto/kafka/api.h"
#include "proto/kafka/messages/api_versions.h"
#include "proto/kafka/messages/describe_cluster.h"

namespace quorate {
namespace {

using DescribedBroker = kafka::DescribeClusterResponse::DescribeClusterBroker;

int ClusterIdOf(const ClientOptions& options) {
  const auto cluster = RunOnce(options, DescribeCluster, /*include_fenced=*/false);
  if (!cluster.ok()) return ReportUnreached("cluster not asked", cluster.status(), options);
  PrintLine("Cluster ID: " + cluster->cluster_id);
  return kExitDone;
}

std::string Range(int low, int high) {
  return low == high ? std::to_string(low) : absl::StrFormat("%d to %d", low, high);
}

// One API of a broker, and the newest version of it that this program speaks too.
std::string ApiLine(const kafka::ApiVersionsResponse::ApiVersion& api) {
  const kafka::ApiVersionRange* own = kafka::FindApi(api.api_key);
  const int usable = own == nullptr ? -1 : std::min(api.max_version, own->max_version);
  return absl::StrFormat(
      "\t%s(%d): %s [%s]", own == nullptr ? "UNKNOWN" : own->name, api.api_key,
      Range(api.min_version, api.max_version),
      usable < api.min_version ? "unusable: node too new" : absl::StrFormat("usable: %d", usable));
}

absl::Status PrintVersions(const DescribedBroker& broker, const ClientOptions& options) {
  const std::string address = Endpoint{broker.host, broker.port}.ToString();
  Q_ASSIGN_OR_RETURN(const auto client,
                     AdminClient::Connect(options.access.At(address), options.timeout_ms));
  Q_ASSIGN_OR_RETURN(const auto answer, SupportedApis(*client));
  std::string lines;
  for (const auto& api : answer.api_keys) lines += (lines.empty() ? "" : ",\n") + ApiLine(api);
  PrintLine(absl::StrFormat("%s (id: %d rack: %s isFenced: %s) -> (\n%s\n)", address,
                            broker.broker_id, broker.rack.value_or("null"),
                            broker.is_fenced ? "true" : "false", lines));
  return absl::OkStatus();
}

int ApiVersionsOf(const ClientOptions& options) {
  const auto cluster = RunOnce(options, DescribeCluster, /*include_fenced=*/true);
  if (!cluster.ok()) return ReportUnreached("cluster not asked", cluster.status(), options);
  for (const DescribedBroker& broker : cluster->brokers) {
    if (broker.is_fenced) {
      CommandGaps()->push_back(absl::StrFormat("broker %d: it is down", broker.broker_id));
      continue;
    }
    const absl::Status printed = PrintVersions(broker, options);
    if (!printed.ok()) {
      return ReportError(absl::StrFormat("broker %d not asked", broker.broker_id), printed);
    }
  }
  return kExitDone;
}

Command AddFactCommand(Command cluster, const std::string& verb, const std::string& sentence,
                       int (*run)(const ClientOptions&)) {
  auto options = std::make_shared<ClientOptions>();
  Command command = cluster.AddCommand(verb, sentence);
  AddServerOptions(command, options.get());
  command.OnRun([options, run] { return run(*options); });
  return command;
}

}  // namespace

void RegisterClusterFacts(Command cluster) {
  AddFactCommand(cluster, "id", "Print the cluster id", &ClusterIdOf).Alias("cluster-id");
  AddFactCommand(cluster, "api-versions", "Show the API versions that each broker supports",
                 &ApiVersionsOf);
}

}  // namespace quorate
