// quorate cluster up, down, list: clusters in the background, for tests.
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <cstdlib>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_format.h"
#include "base/posix/own_binary.h"
#include "chaos/runner/chaos_host.h"
#include "cli/backup/restore_commands.h"
#include "cli/cluster/cluster_commands.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text.h"
#include "cluster/kept_clusters.h"

namespace quorate {
namespace {

using nlohmann::json;

constexpr char kNameVariable[] = "QUORATE_CLUSTER";

struct UpOptions {
  KeepOptions keep;
  RestoreFlags restore;
  bool chaos = false;
  bool stays = false;
  std::string output = "shell";
};

json AsJson(const KeptCluster& cluster) {
  json out = {{"name", cluster.name},
              {"bootstrap_servers", cluster.bootstrap},
              {"http", cluster.http},
              {"directory", cluster.directory},
              {"keeper", cluster.keeper}};
  if (!cluster.chaos_url.empty()) out["chaos_url"] = cluster.chaos_url;
  if (!cluster.user.empty()) out["command_config"] = cluster.command_config();
  if (!cluster.registry_urls.empty()) {
    out["schema_registry_url"] = cluster.registry_url();
    out["schema_registry_urls"] = cluster.registry_urls;
  }
  return out;
}

int Up(UpOptions options) {
  options.keep.binary = OwnBinary();
  if (options.chaos) options.keep.start_proxy = StartChaosProxy;
  if (options.keep.owner == 0 && !options.stays) options.keep.owner = getppid();
  if (options.restore.is_given()) {
    const absl::Status prepared = PrepareLocalRestore(options.restore, &options.keep);
    if (!prepared.ok()) return ReportError("cluster not started", prepared);
    if (options.restore.dry_run && options.output == "json")
      PrintJson(json{{"schema", "quorate.cluster.up/1"}, {"dry_run", true}});
    if (options.restore.dry_run) return kExitDone;
  }
  CatchStopSignals();
  options.keep.is_interrupted = Interrupted;
  const absl::StatusOr<KeptCluster> cluster = StartKeptCluster(options.keep);
  if (!cluster.ok()) return ReportBackupError("cluster not started", cluster.status());
  if (options.output == "json") {
    json out = AsJson(*cluster);
    out["schema"] = "quorate.cluster.up/1";
    PrintJson(out);
    return kExitDone;
  }
  PrintLine(absl::StrFormat("export BOOTSTRAP_SERVERS=%s", cluster->bootstrap));
  PrintLine(absl::StrFormat("export QUORATE_BOOTSTRAP_SERVER=%s", cluster->bootstrap));
  PrintLine(absl::StrFormat("export %s=%s", kNameVariable, cluster->name));
  PrintLine("export QUORATE_HTTP=" + cluster->http);
  if (!cluster->registry_urls.empty()) {
    PrintLine("export SCHEMA_REGISTRY_URL=" + cluster->registry_url());
    PrintLine("export SCHEMA_REGISTRY_URLS=" + cluster->registry_urls);
  }
  if (!cluster->user.empty()) {
    PrintLine("export QUORATE_COMMAND_CONFIG=" + ShellWord(cluster->command_config()));
  } else if (std::getenv("QUORATE_COMMAND_CONFIG") != nullptr) {  // of an older cluster
    PrintLine("unset QUORATE_COMMAND_CONFIG");
  }
  if (options.chaos) {
    PrintLine("export QUORATE_CHAOS=" + cluster->chaos_url);
  } else if (std::getenv("QUORATE_CHAOS") != nullptr) {  // the proxy of an older cluster
    PrintLine("unset QUORATE_CHAOS");
  }
  return kExitDone;
}

struct DownOptions {
  std::vector<std::string> names;
  bool all = false;
  bool dry_run = false;
};

int Down(DownOptions options) {
  const absl::StatusOr<std::vector<KeptCluster>> running = KeptClusters();
  if (!running.ok()) return ReportError("clusters not found", running.status());
  if (options.names.empty() && !options.all) {
    const char* name = std::getenv(kNameVariable);
    if (name == nullptr || *name == '\0') {
      return ReportUsage("no cluster ended",
                         absl::InvalidArgumentError(
                             absl::StrFormat("name one, or set %s, or give --all", kNameVariable)),
                         "quorate cluster list");
    }
    options.names.emplace_back(name);
  }
  int exit_code = kExitDone;
  for (const std::string& name : options.names) {
    const bool runs =
        std::ranges::any_of(*running, [&](const KeptCluster& one) { return one.name == name; });
    if (!runs) {
      exit_code = ReportError("cluster not ended",
                              absl::NotFoundError("no cluster " + Printable(name) + " runs"),
                              "quorate cluster list");
    }
  }
  for (const KeptCluster& cluster : *running) {
    const auto& names = options.names;
    if (!options.all && !absl::c_linear_search(names, cluster.name)) continue;
    if (options.dry_run) {
      PrintLine("Would stop cluster " + cluster.name +
                (cluster.temporary ? " and delete its data" : ""));
    } else if (const absl::Status ended = EndKeptCluster(cluster); !ended.ok()) {
      exit_code = ReportError("cluster not ended", ended);
    }
  }
  return exit_code;
}

int ListKeptClusters(const std::string& output) {
  const absl::StatusOr<std::vector<KeptCluster>> running = KeptClusters();
  if (!running.ok()) return ReportError("clusters not listed", running.status());
  if (output == "json") {
    json clusters = json::array();
    for (const KeptCluster& cluster : *running) clusters.push_back(AsJson(cluster));
    PrintJson(json{{"schema", "quorate.cluster.list/1"}, {"clusters", clusters}});
    return kExitDone;
  }
  std::vector<std::vector<std::string>> rows;
  for (const KeptCluster& cluster : *running) {
    rows.push_back({cluster.name, cluster.bootstrap, cluster.directory});
  }
  PrintTable({"CLUSTER", "BOOTSTRAP SERVERS", "DIRECTORY"}, rows);
  return kExitDone;
}

}  // namespace

void RegisterKeptClusterCommands(Command cluster) {
  auto options = std::make_shared<UpOptions>();
  Command up = cluster.AddCommand(
      "up", "Start a test cluster in the background; it stops when the calling process exits");
  up.Add("--nodes", &options->keep.nodes,
         "How many nodes, 1 to 9 (default: as many as --dir holds, else 3)")
      .Between(1, 9);
  Option directory = up.Add("--dir", &options->keep.directory,
                            "Keep data and logs here (default: deleted when the cluster stops)");
  up.AddFlag("--memory", &options->keep.in_memory, "Keep data in memory instead of on disk")
      .Excludes(directory);
  up.AddFlag("--chaos", &options->chaos, "Enable fault injection with `quorate chaos`");
  up.AddFlag("--secure", &options->keep.secure,
             "Authenticate clients with mTLS, or with a password if --chaos is set; the client "
             "settings are in $QUORATE_COMMAND_CONFIG");
  up.AddFlag("--schema-registry", &options->keep.schema_registry,
             "Serve a schema registry, whose address is in $SCHEMA_REGISTRY_URL");
  Option owner = up.Add("--owner", &options->keep.owner,
                        "Stop the cluster when this process exits (default: the parent process, "
                        "which is short-lived in a pipeline)")
                     .Between(1, INT_MAX);
  up.AddFlag("--keep", &options->stays, "Keep running until `quorate cluster down`")
      .Excludes(owner);
  up.Add("-o,--output", &options->output, "shell (lines for eval) or json")
      .OneOf({"shell", "json"})
      .ShowDefault();
  AddRestoreToClusterUp(up, &options->restore);
  up.OnRun([options] { return Up(*options); });
  up.Footer(
      "The cluster listens on free ports of 127.0.0.1.\n"
      "Examples:\n"
      "  eval \"$(quorate cluster up --owner $$)\"   # sets BOOTSTRAP_SERVERS\n"
      "  quorate cluster up --from /backups/production --chaos\n"
      "  quorate cluster up --nodes 1 --memory -o json");

  auto down_options = std::make_shared<DownOptions>();
  Command down = cluster.AddCommand("down", "Stop clusters that `up` started");
  down.Add("cluster", &down_options->names,
           "Cluster names, as shown by `list` (default: $QUORATE_CLUSTER)");
  down.AddFlag("--all", &down_options->all, "All clusters of the current user");
  down.AddFlag("--dry-run", &down_options->dry_run, "Only show what would be stopped");
  down.OnRun([down_options] { return Down(*down_options); });

  auto output = std::make_shared<std::string>("table");
  Command list = cluster.AddCommand("list", "List the running clusters that `up` started");
  AddTableOutput(list, output.get());
  list.OnRun([output] { return ListKeptClusters(*output); });
}

}  // namespace quorate
