#include "cluster/quickstart/quickstart_supervisor.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <system_error>

#include "absl/strings/str_format.h"
#include "base/error_reason.h"
#include "base/json_fields.h"
#include "base/json_parse.h"
#include "base/status_macros.h"
#include "cluster/runtime_directory.h"

namespace quorate {
namespace {

void RemoveAbandonedRecords(FileSystem& files) {
  for (const QuickstartRecord& record : ReadQuickstartRecords(files)) {
    if (!absl::IsNotFound(CallPrivateSocket(record.socket_path(), "{}", 0).status())) continue;
    IgnoreError(files.Remove(record.record_path()), "commands pass over an abandoned record");
    IgnoreError(files.Remove(record.socket_path()), "it may be gone already");
  }
}

nlohmann::json NodesAsJson(const LocalCluster& cluster) {
  nlohmann::json pids = nlohmann::json::array();
  nlohmann::json withheld = nlohmann::json::array();
  for (const LocalNode& node : cluster.nodes()) {
    pids.push_back(std::max(node.process->pid(), 0));
    if (node.held || node.paused || !node.wanted) withheld.push_back(node.id.value());
  }
  return {{"pids", pids}, {"withheld", withheld}};
}

absl::Status InjectRequestedFault(LocalCluster& cluster, const nlohmann::json& request) {
  int32_t node = 0;
  std::string fault;
  bool anyway = false;
  JsonFields fields(request);
  fields.Read("node", &node);
  fields.Read("fault", &fault);
  fields.Read("anyway", &anyway);
  if (!fields.ok()) return absl::InvalidArgumentError(fields.error());
  return cluster.Order(NodeId(node), fault, anyway);
}

}  // namespace

absl::StatusOr<std::unique_ptr<QuickstartSupervisor>> QuickstartSupervisor::Start(
    LocalCluster& cluster, FileSystem& files) {
  Q_ASSIGN_OR_RETURN(const std::string directory, MakeRuntimeDirectory());
  RemoveAbandonedRecords(files);
  QuickstartRecord record;
  record.cluster_id = cluster.cluster_id();
  // A copy of a cluster's directory has the same id, and the id may be any text.
  std::string id = record.cluster_id.substr(0, 22);
  std::ranges::replace(id, '/', '_');
  record.path =
      absl::StrFormat("%s/quickstart-%d-%s", directory, cluster.nodes().front().client.port, id);
  for (const LocalNode& node : cluster.nodes()) record.servers.push_back(node.client.ToString());
  if (const std::string user = cluster.user_folder(); !user.empty()) {
    std::error_code no_working_directory;
    record.command_config =
        std::filesystem::absolute(user + "/client.properties", no_working_directory);
  }
  Q_ASSIGN_OR_RETURN(std::unique_ptr<PrivateSocket> socket,
                     PrivateSocket::Listen(record.socket_path()));
  Q_RETURN_IF_ERROR(WriteQuickstartRecord(files, record));
  return std::unique_ptr<QuickstartSupervisor>(
      new QuickstartSupervisor(cluster, files, std::move(record), std::move(socket)));
}

QuickstartSupervisor::~QuickstartSupervisor() {
  IgnoreError(files_.Remove(record_.record_path()), "commands pass over an abandoned record");
}

void QuickstartSupervisor::Serve() {
  socket_->Serve([this](const std::string& request) { return HandleRequest(request); });
}

std::string QuickstartSupervisor::HandleRequest(const std::string& text) {
  const nlohmann::json request = ParseJson(text);
  nlohmann::json response = NodesAsJson(cluster_);
  const bool is_question = request.is_object() && request.empty();
  if (const absl::Status status =
          is_question ? absl::OkStatus() : InjectRequestedFault(cluster_, request);
      !status.ok()) {
    response = {{"code", status.code()},
                {"error", std::string(status.message())},
                {"loses_majority", HasReason(status, ErrorReason::kLosesMajority)}};
  }
  return response.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace quorate
