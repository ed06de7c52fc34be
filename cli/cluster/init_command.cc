// quorate cluster init: the files for a cluster on several machines.
#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "admin/suggestion.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/posix/posix_random.h"
#include "base/posix/socket_address.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/cluster/cluster_commands.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "cluster/init/cluster_folder.h"
#include "metadata/config/config_text.h"
#include "node/config/server_config.h"

namespace quorate {
namespace {

// The command line.
struct ClusterInitOptions {
  ClusterRequest request;
  std::vector<std::string> combined;
  std::vector<std::string> controllers;
  std::vector<std::string> brokers;
  std::vector<std::string> racks;
  std::vector<std::string> data_directories;
  int client_port = 9092;
  int controller_port = 9093;
};

// "HOST", "HOST:PORT", or an IPv6 address, in brackets if a port follows. Port 0: none.
std::optional<Endpoint> ParseMachine(const std::string& text) {
  const bool is_bare_v6 = std::ranges::count(text, ':') > 1 && !text.starts_with('[');
  std::optional<Endpoint> at = ParseEndpoint(is_bare_v6 ? "[" + text + "]:0" : text + ":0");
  if (!at) {
    at = ParseEndpoint(text);
    if (at && at->port == 0) return std::nullopt;
  }
  if (!at || IsAnyHost(at->host)) return std::nullopt;
  const bool is_numeric = at->host.find_first_not_of("0123456789.") == std::string::npos ||
                          at->host.find(':') != std::string::npos;
  return is_numeric && AddressesWithoutLookup(*at).empty() ? std::nullopt : at;
}

// "2=kafka-2:9192,10.0.0.2", the value of `option`.
absl::StatusOr<PlannedNode> ParsePlannedNode(const ClusterInitOptions& options,
                                             const std::string& option, const std::string& text) {
  const absl::Status bad = absl::InvalidArgumentError(
      absl::StrFormat("%1$s %2$s: ID=HOST[:PORT][,OTHER-NAME...] is expected, with a host at which "
                      "the others reach "
                      "it, as in %1$s 1=kafka-1; repeat the option for each machine",
                      option, Printable(text)));
  const size_t equals = text.find('=');
  const int64_t id = ParseInteger(text.substr(0, equals)).value_or(-1);
  if (equals == std::string::npos || id < 0 || id > INT32_MAX) return bad;
  PlannedNode node{.id = NodeId(static_cast<int32_t>(id)), .hosts = {}};
  int port = 0;
  for (const std::string& name : SplitList(text.substr(equals + 1))) {
    const std::optional<Endpoint> at = ParseMachine(name);
    if (!at || (at->port != 0 && !node.hosts.empty())) return bad;
    if (node.hosts.empty()) port = at->port;
    node.hosts.push_back(at->host);
  }
  if (node.hosts.empty()) return bad;
  if (option != "--controller") node.client_port = port == 0 ? options.client_port : port;
  if (option != "--broker")
    node.controller_port = port == 0 ? options.controller_port : port + (node.is_broker() ? 1 : 0);
  for (const std::string& directory : options.data_directories) {
    for (const std::string& one : SplitList(directory))
      node.data_directories.push_back(absl::StrReplaceAll(one, {{"{id}", std::to_string(id)}}));
  }
  return node;
}

absl::Status AssignRack(const std::string& text, std::vector<PlannedNode>* nodes) {
  const size_t equals = text.find('=');
  const int64_t id = ParseInteger(text.substr(0, equals)).value_or(-1);
  const auto node =
      std::ranges::find_if(*nodes, [id](const auto& one) { return one.id.value() == id; });
  if (equals == std::string::npos || equals + 1 == text.size() || node == nodes->end() ||
      !node->is_broker() || !node->rack.empty()) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "--rack %s: ID=RACK is expected, once for a broker of this command", Printable(text)));
  }
  node->rack = text.substr(equals + 1);
  return absl::OkStatus();
}

absl::StatusOr<ClusterRequest> ClusterRequestOf(const ClusterInitOptions& options) {
  ClusterRequest request = options.request;
  // The files of clients name their keys by absolute paths.
  request.directory =
      std::filesystem::absolute(request.directory + "/").lexically_normal().parent_path();
  for (const auto& [option, values] :
       {std::pair("--node", &options.combined), std::pair("--controller", &options.controllers),
        std::pair("--broker", &options.brokers)}) {
    for (const std::string& value : *values) {
      Q_ASSIGN_OR_RETURN(request.nodes.emplace_back(), ParsePlannedNode(options, option, value));
    }
  }
  for (const std::string& rack : options.racks) Q_RETURN_IF_ERROR(AssignRack(rack, &request.nodes));
  return request;
}

void WarnOfLayout(const ClusterFolder& folder) {
  if (folder.added.empty()) return;
  auto voters = std::ranges::count_if(folder.nodes, &PlannedNode::is_controller);
  for (const InitialController& voter : folder.facts.first_voters)
    voters += std::ranges::count(folder.nodes, voter.id, &PlannedNode::id) == 0 ? 1 : 0;
  if (voters % 2 == 0 && std::ranges::any_of(folder.added, &PlannedNode::is_controller)) {
    SayOnStderr(absl::StrFormat(
        "warning: %d voters are an even number, and tolerate no more failures than %d; --broker "
        "adds a machine that does not vote",
        voters, voters - 1));
  }
  const auto brokers = std::ranges::count_if(folder.nodes, &PlannedNode::is_broker);
  const auto racks =
      std::ranges::count_if(folder.nodes, [](const auto& one) { return !one.rack.empty(); });
  if (racks > 0 && racks < brokers)
    SayOnStderr(
        absl::StrFormat("warning: only %d of the %d brokers have a --rack", racks, brokers));
  if (folder.facts.replication_factor < 3 && brokers > folder.facts.replication_factor) {
    SayOnStderr(absl::StrFormat(
        "warning: the replication factors remain %d, as in the first nodes' server.properties",
        folder.facts.replication_factor));
  }
}

void PrintHowToStart(const std::string& directory, const ClusterFolder& folder) {
  PrintLine("\nCopy each node's directory to its machine, and start them in any order:");
  for (const PlannedNode& node : folder.added) {
    PrintLine(absl::StrFormat("  quorate server node-%d/server.properties --format-new   # on %s",
                              node.id.value(), node.hosts.front()));
  }
  const PlannedNode& first = folder.added.front();
  PrintLine(
      absl::StrFormat("Or, with the Debian package (shown for node %1$d):\n"
                      "  sudo install -m 600 node-%1$d/* /etc/quorate/ -o quorate\n"
                      "  sudo systemctl enable --now quorate\n"
                      "Node %1$d listens on ports %2$s, and must be able to write to %3$s.",
                      first.id.value(), absl::StrJoin(first.Ports(), ", "),
                      Printable(absl::StrJoin(first.data_directories, ", "))));
  PrintLine("\nThen, on this machine:");
  PrintLine("  " + Suggestion("cluster info --command-config {file}",
                              folder.client_folder + "/client.properties")
                       .text());
  PrintLine(absl::StrFormat(
      "Keep %s to add nodes later%s.", Printable(directory),
      folder.facts.is_secure ? ", but not on a server: its CA can issue a certificate for any user"
                             : ""));
}

int InitCluster(const ClusterInitOptions& options) {
  const absl::StatusOr<ClusterRequest> request = ClusterRequestOf(options);
  if (!request.ok()) return ReportUsage("nothing written", request.status());
  PosixFileSystem files;
  PosixRandom random;
  const auto folder = MakeClusterFolder(files, *request, random, PosixClock().WallNow());
  if (absl::IsInvalidArgument(folder.status()) || absl::IsAlreadyExists(folder.status()))
    return ReportUsage("nothing written", folder.status());
  if (!folder.ok()) return ReportError("cluster init", folder.status());
  WarnOfLayout(*folder);
  for (const std::string& path : folder->folders.made)
    PrintLine((request->dry_run ? "would make  " : "made  ") + Printable(path));
  for (const std::string& path : folder->folders.kept) PrintLine("kept  " + Printable(path));
  if (!request->dry_run && !folder->added.empty()) PrintHowToStart(request->directory, *folder);
  return kExitDone;
}

}  // namespace

void RegisterClusterInit(Command cluster) {
  auto options = std::make_shared<ClusterInitOptions>();
  ClusterRequest& request = options->request;
  Command init = cluster.AddCommand(
      "init", "Write the settings and certificates of a cluster on several machines, or add nodes");
  init.Add("directory,--dir", &request.directory, "Output directory").Required();
  init.Add("--node", &options->combined,
           "A machine that is broker and controller, ID=HOST[:PORT][,OTHER-NAME...]; may be "
           "repeated. With PORT, the controller listens on the next one");
  init.Add("--controller", &options->controllers, "A dedicated controller, in the same form");
  init.Add("--broker", &options->brokers, "A broker that is no controller, in the same form");
  init.Add("--rack", &options->racks, "A broker's rack or zone, ID=RACK; may be repeated");
  init.Add("--port", &options->client_port, "Client port; replication uses this port + 10000")
      .Between(1, 65535)
      .ShowDefault();
  init.Add("--controller-port", &options->controller_port, "Controller port")
      .Between(1, 65535)
      .ShowDefault();
  init.Add("--data-dir", &options->data_directories,
           "Data directory; repeat it for more disks. {id} is the node's id, and a relative path "
           "starts at the node's directory (default: /var/lib/quorate/data)");
  init.Add("--user", &request.users,
           "A user beside admin, who gets a certificate but no ACLs; may be repeated");
  init.Add("--cluster-id", &request.cluster_id, "The cluster's id (default: a random one)");
  init.AddFlag("--insecure", &request.is_insecure,
               "Use no TLS and no ACLs; only for a trusted network");
  init.AddFlag("--dry-run", &request.dry_run, "Only show what would be written");
  init.OnRun([options] { return InitCluster(*options); });
  init.Footer(
      "Existing files are never changed. Ports and data directories apply to the nodes of this "
      "run.\n"
      "Examples:\n"
      "  quorate cluster init prod --node 1=kafka-1 --node 2=kafka-2 --node 3=kafka-3\n"
      "  quorate cluster init prod --broker 4=kafka-4 --rack 4=zone-a   # adds a node");
}

}  // namespace quorate
