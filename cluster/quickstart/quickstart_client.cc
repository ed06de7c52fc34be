#include "cluster/quickstart/quickstart_client.h"

#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>

#include "absl/strings/str_format.h"
#include "admin/topics.h"
#include "base/error_reason.h"
#include "base/json_fields.h"
#include "base/json_parse.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/posix/private_socket.h"
#include "base/status_macros.h"
#include "client/blocking/admin_client.h"
#include "metadata/config/config_text.h"

namespace quorate {
namespace {

constexpr int kSupervisorTimeoutMs = 10'000;
constexpr int kNodeProbeTimeoutMs = 1000;
constexpr std::chrono::seconds kNodeExitTimeout{40};
constexpr std::chrono::seconds kNodeServiceTimeout{15};
constexpr char kDefaultQuickstartServer[] = "127.0.0.1:9092";

struct QuickstartNodes {
  std::vector<int32_t> pids;
  std::vector<int32_t> withheld;
};

absl::StatusOr<QuickstartNodes> CallSupervisor(const QuickstartRecord& quickstart,
                                               const nlohmann::json& request) {
  const absl::StatusOr<std::string> text =
      CallPrivateSocket(quickstart.socket_path(), request.dump(), kSupervisorTimeoutMs);
  if (absl::IsNotFound(text.status())) {
    return absl::UnavailableError("the quickstart cluster has stopped");
  }
  if (absl::IsDeadlineExceeded(text.status())) {
    return absl::DeadlineExceededError("the quickstart does not respond; is it suspended?");
  }
  if (!text.ok()) return text.status();
  const nlohmann::json response = ParseJson(*text);
  JsonFields fields(response);
  if (response.contains("error")) {
    int code = static_cast<int>(absl::StatusCode::kInternal);
    std::string error;
    bool loses_majority = false;
    fields.Read("code", &code);
    fields.Read("error", &error);
    fields.Read("loses_majority", &loses_majority);
    const absl::Status status(static_cast<absl::StatusCode>(code), error);
    return loses_majority ? WithReason(status, ErrorReason::kLosesMajority) : status;
  }
  QuickstartNodes nodes;
  fields.Read("pids", &nodes.pids);
  fields.Read("withheld", &nodes.withheld);
  if (!fields.ok() || nodes.pids.size() != quickstart.servers.size()) {
    return absl::DataLossError("the quickstart's response is malformed");
  }
  return nodes;
}

// As a record spells the address.
std::string RecordedSpellingOf(const std::string& server) {
  std::optional<Endpoint> endpoint = ParseServer(server);
  if (!endpoint) return server;
  if (endpoint->host == "localhost") endpoint->host = "127.0.0.1";
  return endpoint->ToString();
}

bool HasOneOf(const QuickstartRecord& record, std::string_view servers) {
  return std::ranges::any_of(SplitList(servers), [&record](const std::string& server) {
    return std::ranges::count(record.servers, RecordedSpellingOf(server)) > 0;
  });
}

absl::StatusOr<std::string> ClusterIdAt(const ClusterAccess& access) {
  Q_ASSIGN_OR_RETURN(const auto client, AdminClient::Connect(access, kNodeProbeTimeoutMs));
  Q_ASSIGN_OR_RETURN(const auto response, MetadataOf(*client, {}));
  return response.cluster_id.value_or("");
}

// The supervisor polls its socket, which paces this loop and the next.
absl::Status AwaitNodeExit(const QuickstartRecord& quickstart, size_t index, int32_t pid) {
  const PosixClock clock;
  for (const MonoTime end = clock.Now() + kNodeExitTimeout; clock.Now() < end;) {
    Q_ASSIGN_OR_RETURN(const QuickstartNodes now,
                       CallSupervisor(quickstart, nlohmann::json::object()));
    if (now.pids[index] != pid) return absl::OkStatus();
  }
  return absl::DeadlineExceededError(absl::StrFormat("node %d is still stopping", index + 1));
}

bool ListsBroker(const ClusterAccess& access, int32_t broker) {
  const auto client = AdminClient::Connect(access, kNodeProbeTimeoutMs);
  if (!client.ok()) return false;
  const auto response = MetadataOf(**client, {});
  return response.ok() && std::ranges::any_of(response->brokers, [broker](const auto& one) {
           return one.node_id == broker;
         });
}

// Until the node and all others know it as a broker. A timeout is no error, because the fault was
// injected.
absl::Status AwaitNodeService(const QuickstartRecord& quickstart, NodeId node) {
  Q_ASSIGN_OR_RETURN(const ClusterAccess access,
                     ClusterAccess::ByFile("", quickstart.command_config));
  const PosixClock clock;
  for (const MonoTime end = clock.Now() + kNodeServiceTimeout; clock.Now() < end;) {
    Q_ASSIGN_OR_RETURN(const QuickstartNodes now,
                       CallSupervisor(quickstart, nlohmann::json::object()));
    if (2 * now.withheld.size() >= now.pids.size()) break;  // There is no quorum.
    const auto knows_it = [&](int32_t id) {
      return std::ranges::count(now.withheld, id) > 0 ||
             ListsBroker(access.At(quickstart.servers[static_cast<size_t>(id - 1)]), node.value());
    };
    bool is_known = knows_it(node.value());
    for (int32_t id = 1; is_known && id <= std::ssize(now.pids); ++id) is_known = knows_it(id);
    if (is_known) break;
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<QuickstartRecord> FindQuickstart(std::string_view servers) {
  PosixFileSystem files;
  std::vector<QuickstartRecord> records = ReadQuickstartRecords(files);
  std::erase_if(records, [servers](const QuickstartRecord& record) {
    return (!servers.empty() && !HasOneOf(record, servers)) ||
           absl::IsNotFound(CallPrivateSocket(record.socket_path(), "{}", 0).status());
  });
  if (records.empty()) {
    return absl::NotFoundError(absl::StrFormat("no quickstart cluster of this user is running%s%s",
                                               servers.empty() ? "" : " at ",
                                               std::string(servers)));
  }
  if (records.size() > 1) {
    std::erase_if(records, [](const QuickstartRecord& record) {
      return !HasOneOf(record, kDefaultQuickstartServer);
    });
  }
  if (records.size() == 1) return records.front();
  return absl::FailedPreconditionError(
      "several quickstart clusters are running; choose one with QUORATE_BOOTSTRAP_SERVER");
}

absl::Status InjectQuickstartFault(const QuickstartRecord& quickstart, NodeId node,
                                   const std::string& fault, bool anyway, bool awaits_service) {
  Q_ASSIGN_OR_RETURN(
      const QuickstartNodes before,
      CallSupervisor(quickstart, {{"node", node.value()}, {"fault", fault}, {"anyway", anyway}}));
  const bool ends_process =
      fault == "kill" || fault == "halt" || fault == "stop" || fault == "restart";
  const auto index = static_cast<size_t>(node.value() - 1);
  // Otherwise the next command could connect to the node as it exits or starts.
  if (ends_process && before.pids.at(index) != 0)
    Q_RETURN_IF_ERROR(AwaitNodeExit(quickstart, index, before.pids[index]));
  const bool starts_process = fault == "kill" || fault == "restart" || fault == "start";
  return starts_process && awaits_service ? AwaitNodeService(quickstart, node) : absl::OkStatus();
}

absl::StatusOr<std::vector<int32_t>> WithheldQuickstartNodes(const QuickstartRecord& quickstart) {
  Q_ASSIGN_OR_RETURN(const QuickstartNodes nodes,
                     CallSupervisor(quickstart, nlohmann::json::object()));
  return nodes.withheld;
}

std::optional<std::string> SubstituteQuickstartNode(const ClusterAccess& access) {
  PosixFileSystem files;
  std::vector<QuickstartRecord> records = ReadQuickstartRecords(files);
  std::erase_if(records, [first = RecordedSpellingOf(access.servers())](const auto& record) {
    return record.servers.front() != first || !record.command_config.empty();
  });
  if (records.empty() || ClusterIdAt(access.AtUnknown(access.servers())).ok()) return std::nullopt;
  for (const QuickstartRecord& record : records) {
    for (size_t i = 1; i < record.servers.size(); ++i) {
      const absl::StatusOr<std::string> id = ClusterIdAt(access.AtUnknown(record.servers[i]));
      if (id.ok() && *id == record.cluster_id) return record.servers[i];
    }
  }
  return std::nullopt;
}

}  // namespace quorate
