// quorate quorum rejoin: a stopped node gives up its side of a fork of the metadata.
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/posix/posix_file_system.h"
#include "base/posix/posix_random.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/quorum/quorum_options.h"
#include "cli/terminal/output.h"
#include "diagnosis/findings.h"
#include "node/own_host.h"
#include "node/rescue/rejoin.h"

namespace quorate {
namespace {

struct RejoinOptions {
  std::string config_file;
  std::string output = "table";
  bool dry_run = false;
  bool yes = false;
};

void PrintRejoinPlan(NodeId node, const RejoinPlan& plan) {
  PrintLine(absl::StrFormat("To quarantine on node %d: its metadata and %s. Nothing is deleted.",
                            node.value(), Counted(plan.logs.size(), "partition log")));
  if (!plan.forked.contains(node)) {
    PrintLine(absl::StrFormat(
        "warning: this node follows the active controller; the fork stopped node %d",
        plan.forked.begin()->value()));
  }
  if (!plan.without_other_replica.empty()) {
    PrintLine(Printable("warning: the other side of the fork has no replica of " +
                        SomeOf(plan.without_other_replica)));
  }
  FlushOutput();
}

absl::Status RunRejoin(const RejoinOptions& options) {
  PosixFileSystem files;
  std::vector<std::string> warnings;
  Q_ASSIGN_OR_RETURN(const ServerConfig config,
                     LoadNodeConfig(files, options.config_file, {}, &warnings));
  Q_ASSIGN_OR_RETURN(const RejoinPlan plan, PlanRejoin(files, config));
  const bool as_json = options.output == "json";
  if (!as_json) PrintRejoinPlan(config.node_id, plan);
  if (!options.dry_run) {
    if (!Confirmed(options.yes, "Quarantine all data of this node?")) return NotConfirmed();
    PosixRandom random;
    Q_RETURN_IF_ERROR(Rejoin(files, config, plan, random));
  }
  if (as_json) {
    PrintJson(nlohmann::json{{"schema", "quorate.quorum.rejoin/1"},
                             {"dry_run", options.dry_run},
                             {"logs", plan.logs},
                             {"without_other_replica", plan.without_other_replica}});
  } else if (options.dry_run) {
    PrintLine("Nothing was changed. To apply this, replace --dry-run with --yes");
  } else {
    PrintLine("The logs are quarantined.");
    PrintLine("  next  start the node, which copies its replicas from the other brokers");
  }
  return absl::OkStatus();
}

}  // namespace

void RegisterRejoinCommand(Command quorum) {
  auto options = std::make_shared<RejoinOptions>();
  Command rejoin = quorum.AddCommand(
      "rejoin",
      "Quarantine a node's data after the metadata has forked, so that it can join again");
  rejoin.Add("-c,--config", &options->config_file, "server.properties of the stopped node")
      .Required();
  rejoin.AddFlag("--dry-run", &options->dry_run, "Only show what would be quarantined");
  rejoin.AddFlag("-y,--yes", &options->yes, "Do not ask");
  rejoin.Add("-o,--output", &options->output, "table or json").OneOf({"table", "json"});
  rejoin.OnRun([options] {
    const absl::Status status = RunRejoin(*options);
    return status.ok() ? +kExitDone : ReportError("node not rejoined", status);
  });
  rejoin.Footer(
      "Examples:\n  quorate quorum rejoin -c server.properties --dry-run\n"
      "  quorate quorum rejoin -c server.properties --yes");
}

}  // namespace quorate
