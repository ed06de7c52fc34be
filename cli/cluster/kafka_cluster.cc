#include "cli/cluster/kafka_cluster.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "admin/acls.h"
#include "admin/manual_placement.h"
#include "admin/nodes.h"
#include "base/printable.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"

namespace quorate {
namespace {

// The options of all commands.
struct KafkaClusterOptions {
  ClientOptions client;
  bool include_fenced = false;
  int id = -1;
  bool dry_run = false;
};

int ListBrokerEndpoints(const KafkaClusterOptions& options) {
  const auto cluster = RunOnce(options.client, DescribeCluster, options.include_fenced);
  if (!cluster.ok())
    return ReportUnreached("endpoints not listed", cluster.status(), options.client);
  int host_width = 0;
  int rack_width = 0;
  for (const auto& broker : cluster->brokers) {
    host_width = std::max(host_width, static_cast<int>(broker.host.size()));
    rack_width = std::max(rack_width, static_cast<int>(broker.rack.value_or("").size()));
  }
  const auto print = [&](const std::vector<std::string>& row) {
    PrintLine(Printable(absl::StrFormat("%-10s %-*s %-10s %-*s %-10s %-15s", row[0], host_width,
                                        row[1], row[2], rack_width == 0 ? 10 : rack_width, row[3],
                                        row[4], row[5])));
  };
  print({"ID", "HOST", "PORT", "RACK", "STATE", "ENDPOINT_TYPE"});
  for (const auto& broker : cluster->brokers) {
    print({std::to_string(broker.broker_id), broker.host, std::to_string(broker.port),
           broker.rack.value_or("null"), broker.is_fenced ? "fenced" : "unfenced", "broker"});
  }
  return kExitDone;
}

absl::Status UnregisterAsKafka(BrokerChannel& any, const KafkaClusterOptions& options) {
  if (!options.dry_run) return RequestUnregistration(any, options.id);
  Q_ASSIGN_OR_RETURN(const auto cluster, DescribeCluster(any, /*include_fenced=*/true));
  for (const auto& broker : cluster.brokers) {
    if (broker.broker_id == options.id) return CheckMayAlterCluster(any);
  }
  return kafka::KafkaStatus(kafka::KafkaError::kBrokerIdNotRegistered);
}

}  // namespace

void RegisterKafkaCluster(Command app) {
  const auto options = std::make_shared<KafkaClusterOptions>();
  Command tool = app.AddCommand(
      "kafka-cluster", "List and unregister brokers, with the flags and output of Kafka's tool");
  tool.Footer("Started as kafka-cluster, the binary also has the command cluster-id.");
  Command list = tool.AddCommand("list-endpoints", "List the brokers' addresses");
  AddServerOptions(list, &options->client);
  list.AddFlag("--include-fenced-brokers", &options->include_fenced, "Include fenced brokers");
  list.OnRun([options] { return ListBrokerEndpoints(*options); });

  Command unregister = tool.AddCommand(
      "unregister", "Unregister a broker; unlike broker remove, even one that has replicas");
  AddServerOptions(unregister, &options->client);
  unregister.Add("-i,--id", &options->id, "The broker's id").Between(0, INT32_MAX).Required();
  unregister.AddFlag("--dry-run", &options->dry_run, "Only check");
  unregister.OnRun([options] {
    const absl::Status status = RunOnce(options->client, UnregisterAsKafka, *options);
    if (!status.ok()) return ReportRejected("broker not unregistered", status, options->client);
    PrintLine(absl::StrFormat("Broker %d %s registered.", options->id,
                              options->dry_run ? "would no longer be" : "is no longer"));
    return +kExitDone;
  });

  Command controller = tool.AddCommand("unregister-controller",
                                       "Unregister a controller; only checks that it is known");
  AddServerOptions(controller, &options->client);
  controller.Add("-i,--id", &options->id, "The controller's id").Between(0, INT32_MAX).Required();
  controller.OnRun([options] {
    const absl::Status status =
        RunOnce(options->client, RequestControllerUnregistration, options->id);
    if (!status.ok()) return ReportRejected("controller not unregistered", status, options->client);
    PrintLine(absl::StrFormat("Controller %d is no longer registered.", options->id));
    return +kExitDone;
  });
}

}  // namespace quorate
