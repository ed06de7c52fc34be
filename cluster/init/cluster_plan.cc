#include "cluster/init/cluster_plan.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "cluster/security_folder.h"
#include "metadata/config/config_text.h"
#include "node/config/relative_paths.h"
#include "node/config/server_config.h"
#include "node/formatting_record.h"

namespace quorate {
namespace {

constexpr int kHighestPort = 65535;

bool IsOnLoopback(const PlannedNode& node) { return !IsOpenHost(node.hosts.front()); }

std::string CanonicalHost(const PlannedNode& node) {
  std::string host = absl::AsciiStrToLower(node.hosts.front());
  if (host.ends_with('.')) host.pop_back();
  return host == "localhost" ? "127.0.0.1" : host;
}

absl::Status CheckPortsOf(const PlannedNode& node) {
  const std::vector<int> ports = node.Ports();
  if (std::ranges::max(ports) > kHighestPort) {
    return absl::InvalidArgumentError(
        absl::StrFormat("node %d would need port %d; replication uses the client port + %d",
                        node.id.value(), std::ranges::max(ports), kReplicationPortGap));
  }
  if (std::set(ports.begin(), ports.end()).size() == ports.size()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrFormat("node %d would use port %d twice", node.id.value(), node.controller_port));
}

absl::Status CheckPairOfNodes(const PlannedNode& one, const PlannedNode& other) {
  if (one.id == other.id)
    return absl::InvalidArgumentError(absl::StrFormat("node %d appears twice", one.id.value()));
  const std::string both = absl::StrFormat("nodes %d and %d", one.id.value(), other.id.value());
  if (IsOnLoopback(one) != IsOnLoopback(other)) {
    return absl::InvalidArgumentError(
        both + " could not reach each other, because only one has a loopback address");
  }
  for (const int port : one.Ports()) {
    if (CanonicalHost(one) != CanonicalHost(other) || std::ranges::count(other.Ports(), port) == 0)
      continue;
    return absl::InvalidArgumentError(absl::StrFormat(
        "%s would both use the address %s; give each its own machine, or ports such as "
        "ID=HOST:9092 and ID=HOST:9192",
        both, Endpoint{one.hosts.front(), port}.ToString()));
  }
  for (const std::string& directory : one.data_directories) {
    if (!directory.starts_with('/') || !ShareMachine(one, other) ||
        std::ranges::count(other.data_directories, directory) == 0)
      continue;
    return absl::InvalidArgumentError(absl::StrFormat(
        "%s would both store their data in %s; put {id} into --data-dir", both, directory));
  }
  return absl::OkStatus();
}

void AddSection(const std::string& comment, const std::vector<Property>& settings,
                std::string* text) {
  absl::StrAppend(text, "\n# ", comment, "\n", FormatProperties(settings));
}

void AddListeners(const ClusterFacts& facts, const PlannedNode& node, std::string* text) {
  std::map<int, std::string> names;
  if (node.is_broker()) names[node.client_port] = facts.is_secure ? "SSL" : "PLAINTEXT";
  if (node.is_controller()) names[node.controller_port] = "CONTROLLER";
  const std::string bind = IsOnLoopback(node) ? node.hosts.front() : "";
  std::vector<std::string> listeners;
  std::vector<std::string> advertised;
  for (const auto& [port, name] : names) {
    listeners.push_back(name + "://" + Endpoint{bind, port}.ToString());
    advertised.push_back(name + "://" + Endpoint{node.hosts.front(), port}.ToString());
  }
  AddSection("Open these ports between the machines: " + absl::StrJoin(node.Ports(), ", ") + ".",
             {{"listeners", absl::StrJoin(listeners, ",")},
              {"advertised.listeners", absl::StrJoin(advertised, ",")},
              {"controller.listener.names", "CONTROLLER"}},
             text);
  *text +=
      "# For Prometheus and health checks from other machines:\n"
      "#quorate.metrics.listener=:9404\n";
}

void AddQuorum(const ClusterFacts& facts, const PlannedNode& node,
               const std::vector<PlannedNode>& all, std::string* text) {
  std::set<Endpoint> controllers;
  std::vector<std::string> first_voters;
  for (const InitialController& voter : facts.first_voters) {
    controllers.insert(voter.endpoint);
    first_voters.push_back(voter.ToString());
  }
  for (const PlannedNode& other : all) {
    if (other.is_controller()) controllers.insert({other.hosts.front(), other.controller_port});
  }
  std::vector<std::string> servers;
  servers.reserve(controllers.size());
  for (const Endpoint& controller : controllers) servers.push_back(controller.ToString());
  AddSection("The node finds the cluster through any of these controllers.",
             {{kClusterIdKey, facts.cluster_id},
              {"controller.quorum.bootstrap.servers", absl::StrJoin(servers, ",")}},
             text);
  if (!node.is_controller()) return;
  AddSection(
      "The voters with which the cluster began. Later and replaced controllers add themselves.",
      {{kInitialControllersKey, absl::StrJoin(first_voters, ",")},
       {"controller.quorum.auto.join.enable", "true"}},
      text);
  const auto brokers = std::ranges::count(all, false, &PlannedNode::is_controller);
  if (brokers == 0) return;
  AddSection("A new cluster begins only once these brokers have started without data.",
             {{kInitialBrokersKey, std::to_string(brokers)}}, text);
}

void AddReplication(const ClusterFacts& facts, std::string* text) {
  const std::string replicas = std::to_string(facts.replication_factor);
  const bool has_spare = facts.replication_factor >= 3;
  const std::string in_sync = has_spare ? "2" : "1";
  AddSection(has_spare
                 ? "With acks=all, a topic loses nothing and stays writable when one broker fails."
                 : "With three or more brokers, use 3 replicas of which 2 must be in sync.",
             {{"default.replication.factor", replicas},
              {"min.insync.replicas", in_sync},
              {"offsets.topic.replication.factor", replicas},
              {"transaction.state.log.replication.factor", replicas},
              {"transaction.state.log.min.isr", in_sync}},
             text);
}

void AddSecurity(const ClusterFacts& facts, const PlannedNode& node, std::string* text) {
  if (!facts.is_secure) {
    AddSection("Whoever reaches the ports may do everything (security.md).",
               {{"quorate.allow.insecure.listeners", "true"}}, text);
    return;
  }
  std::vector<Property> tls = TlsSettingsOfNode("");
  if (!node.is_broker())
    std::erase_if(tls, [](const Property& one) { return one.key.starts_with("ssl."); });
  AddSection("Nodes and clients authenticate by certificate (tls.md).", tls, text);
  AddSection("Other users need ACLs (authorization.md).",
             {{"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
              {"super.users", absl::StrCat("User:", kAdminUser)}},
             text);
}

}  // namespace

std::vector<int> PlannedNode::Ports() const {
  std::vector<int> ports;
  if (is_broker()) ports.push_back(client_port);
  if (is_controller()) ports.push_back(controller_port);
  if (is_broker()) ports.push_back(client_port + kReplicationPortGap);
  QCHECK(!ports.empty());
  return ports;
}

bool ShareMachine(const PlannedNode& one, const PlannedNode& other) {
  return CanonicalHost(one) == CanonicalHost(other) || (IsOnLoopback(one) && IsOnLoopback(other));
}

absl::Status CheckPlannedNodes(const std::vector<PlannedNode>& nodes) {
  for (size_t i = 0; i < nodes.size(); ++i) {
    Q_RETURN_IF_ERROR(CheckPortsOf(nodes[i]));
    for (size_t j = 0; j < i; ++j) Q_RETURN_IF_ERROR(CheckPairOfNodes(nodes[j], nodes[i]));
  }
  return absl::OkStatus();
}

std::string SettingsOfPlannedNode(const ClusterFacts& facts, const PlannedNode& node,
                                  const std::vector<PlannedNode>& all) {
  QCHECK(!facts.first_voters.empty());
  QCHECK(!node.data_directories.empty());
  const char* const roles = !node.is_controller() ? "broker"
                            : node.is_broker()    ? "broker,controller"
                                                  : "controller";
  std::vector<Property> identity = {{"node.id", std::to_string(node.id.value())},
                                    {"process.roles", roles}};
  if (!node.rack.empty()) identity.push_back({"broker.rack", node.rack});
  std::string text = absl::StrFormat("# Quorate on %s. All settings are in settings.md.\n%s",
                                     node.hosts.front(), FormatProperties(identity));
  AddSection(
      "One data directory for each disk. Relative paths start at this file.",
      {{"log.dirs", absl::StrJoin(node.data_directories, ",")}, {kRelativePathsKey, "config-file"}},
      &text);
  AddSection("The node records here that it has data, and then does not start on empty disks.",
             {{kFormatRecordKey, "."}}, &text);
  AddListeners(facts, node, &text);
  AddQuorum(facts, node, all, &text);
  AddReplication(facts, &text);
  AddSecurity(facts, node, &text);
  return text;
}

absl::StatusOr<PlannedNode> PlannedNodeIn(NodeId id, const std::vector<Property>& settings,
                                          const std::string& file) {
  std::map<std::string, std::string> values;
  for (const Property& one : settings) values[one.key] = TrimBlanks(one.value);
  PlannedNode node{.id = id,
                   .hosts = {},
                   .rack = values["broker.rack"],
                   .data_directories = SplitList(values["log.dirs"])};
  for (const std::string& listener : SplitList(values["advertised.listeners"])) {
    const std::optional<Endpoint> at = ParseEndpoint(listener.substr(listener.rfind('/') + 1));
    if (!at || at->host.empty() || at->port == 0) continue;
    if (node.hosts.empty()) node.hosts.push_back(at->host);
    int& port = absl::StartsWithIgnoreCase(listener, "CONTROLLER:") ? node.controller_port
                                                                    : node.client_port;
    if (port == 0) port = at->port;
  }
  if (!node.hosts.empty()) return node;
  return absl::InvalidArgumentError(file + " has no advertised.listeners with a host");
}

}  // namespace quorate
