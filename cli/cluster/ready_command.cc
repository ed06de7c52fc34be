// quorate ready: whether one node serves, for the checks of containers.
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/nodes.h"
#include "admin/quorum.h"
#include "base/json_parse.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "cli/cluster/cluster_commands.h"
#include "cli/server/node_options.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "client/blocking/admin_client.h"
#include "client/blocking/http_call.h"
#include "cluster/node_access.h"
#include "metadata/config/config_text.h"
#include "node/config/config_keys.h"
#include "node/health/health_socket.h"
#include "node/node_directory.h"

namespace quorate {
namespace {

struct ReadyOptions {
  NodeOptions node;
  int timeout_ms = 1000;
};

// Where this machine itself reaches a listener.
Endpoint FromHere(Endpoint place) {
  if (IsAnyHost(place.host)) place.host = "127.0.0.1";
  return place;
}

// What Kafka's protocol tells of readiness.
absl::Status CheckBroker(AdminClient& client, const ServerConfig& config) {
  Q_ASSIGN_OR_RETURN(const auto cluster, DescribeCluster(client, /*include_fenced=*/true));
  for (const auto& broker : cluster.brokers) {
    if (broker.broker_id != config.node_id.value()) continue;
    if (!broker.is_fenced) return CheckControllerActive(client, client.timeout_ms());
    return absl::UnavailableError("the controller keeps this broker out of the cluster (fenced)");
  }
  return absl::UnavailableError("this broker is not in the cluster yet");
}

// The verdict of /readyz, with the reasons of the checks that failed.
absl::Status VerdictOfReadyz(const HttpMessage& response) {
  if (response.status == 200) return absl::OkStatus();
  const auto body = ParseJson(response.body);
  std::vector<std::string> reasons;
  for (const auto& check : body.contains("checks") ? body["checks"] : nlohmann::json::array()) {
    if (!check.contains("ok") || check["ok"] != false || !check.contains("reason") ||
        !check.contains("name") || !check["name"].is_string() || !check["reason"].is_string())
      continue;
    reasons.push_back(check["name"].get<std::string>() + ": " + check["reason"].get<std::string>());
  }
  return absl::UnavailableError(reasons.empty() ? std::string(TrimBlanks(response.body))
                                                : absl::StrJoin(reasons, "; "));
}

// ERRORS: kNotFound: the node has no such page in plaintext.
absl::Status CheckPages(const ServerConfig& config, int timeout_ms) {
  const std::optional<Endpoint>& place =
      config.metrics_listener ? config.metrics_listener : config.http_listener;
  const bool has_tls = config.metrics_listener ? config.metrics_tls : config.http_tls;
  if (!place || has_tls) {
    return absl::NotFoundError("cannot check readiness: every listener requires authentication");
  }
  const std::string url = "http://" + FromHere(*place).ToString();
  Q_ASSIGN_OR_RETURN(const HttpMessage answer, HttpCall(url, "GET", "/readyz", "", timeout_ms));
  return VerdictOfReadyz(answer);
}

// Where the node can be asked without a user's login: where nobody has to log in, or as the node
// itself. ERRORS: kInvalidArgument: nowhere.
absl::StatusOr<ClusterAccess> AccessTo(const ServerConfig& config) {
  if (!config.is_broker) {
    return ClusterAccess::WithoutLogin(FromHere(config.controller_listener->bind).ToString());
  }
  for (const ListenerConfig& listener : config.client_listeners) {
    if (listener.security_protocol != "PLAINTEXT") continue;
    return ClusterAccess::WithoutLogin(FromHere(listener.bind).ToString());
  }
  return AsNode(config);
}

absl::Status CheckNode(const ServerConfig& config, int timeout_ms) {
  if (config.is_broker) {
    const auto response = LocalHttpGet(HealthSocketOf(config), "/readyz", timeout_ms);
    if (response.ok()) return VerdictOfReadyz(*response);
    if (!absl::IsNotFound(response.status())) return response.status();
    // The broker is down, runs on another machine, or is of a release without that socket.
    PosixFileSystem files;
    const auto owner = ReadDirectoryIdentity(files, config.log_dirs.front());
    if (owner.ok() && owner->node_id != config.node_id) {
      return absl::UnavailableError(absl::StrFormat(
          "%s belongs to node %d", config.log_dirs.front(), owner->node_id.value()));
    }
  }
  const absl::StatusOr<ClusterAccess> access = AccessTo(config);
  if (!access.ok()) return CheckPages(config, timeout_ms);
  if (!config.is_broker) return CheckReachable(access->servers(), timeout_ms);
  Q_ASSIGN_OR_RETURN(const auto client, AdminClient::Connect(*access, timeout_ms));
  return CheckBroker(*client, config);
}

int Ready(const ReadyOptions& options) {
  std::vector<std::string> warnings;  // The server has said them.
  const absl::StatusOr<ServerConfig> config = BuildNodeConfig(options.node, &warnings);
  if (!config.ok()) return ReportError("not ready", config.status());
  const absl::Status ready = CheckNode(*config, options.timeout_ms);
  if (!ready.ok()) return ReportError("not ready", ready);
  const ListenerConfig& listener = config->is_broker
                                       ? config->client_listeners[config->inter_broker_listener]
                                       : *config->controller_listener;
  PrintLine(absl::StrFormat("node %d is ready at %s", config->node_id.value(),
                            FromHere(listener.bind).ToString()));
  return kExitDone;
}

}  // namespace

void RegisterReadyCommand(Command app) {
  auto options = std::make_shared<ReadyOptions>();
  Command command =
      app.AddCommand("ready", "Check whether the local node with this configuration is ready");
  AddNodeOptions(command, &options->node);
  command.Add("--timeout-ms", &options->timeout_ms, "How long to wait for each response")
      .Between(1, INT_MAX)
      .ShowDefault();
  command.OnRun([options] { return Ready(*options); });
  command.Footer(
      "A broker is ready when /readyz says so: it knows an active controller, has current "
      "metadata\n"
      "and has recovered its logs. A dedicated controller is ready once it accepts connections.\n"
      "Examples:\n"
      "  quorate ready server.properties\n"
      "  quorate ready --config-from-env");
}

}  // namespace quorate
