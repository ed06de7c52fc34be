#include "cli/security/user_connections.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/terminal/output.h"
#include "cluster/cluster_files.h"
#include "proto/kafka/messages/describe_cluster.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

struct ConnectionsOfUser {
  int64_t count = 0;
  bool is_in_jaas_config = false;
  std::vector<std::string> unreached;  // a line for each such broker
};

absl::StatusOr<ConnectionsOfUser> RequestDisconnect(AdminClient& admin,
                                                    const std::string& principal, bool only_count,
                                                    int timeout_ms) {
  kafka::DescribeClusterRequest request;
  request.include_fenced_brokers = !only_count;  // They may still serve their connections.
  Q_ASSIGN_OR_RETURN(const auto cluster, admin.Call(request, timeout_ms));
  pb::NodeQuestion question;
  question.mutable_disconnect_user()->set_principal(principal);
  question.mutable_disconnect_user()->set_validate_only(only_count);
  ConnectionsOfUser all;
  std::vector<int32_t> brokers;
  brokers.reserve(cluster.brokers.size());
  for (const auto& broker : cluster.brokers) brokers.push_back(broker.broker_id);
  for (size_t i = 0; i < brokers.size(); ++i) {
    const auto answer = AskNode(admin, brokers[i], question, timeout_ms);
    if (answer.ok()) {
      for (const int32_t id : answer->unlisted_brokers()) {
        if (std::ranges::count(brokers, id) == 0) brokers.push_back(id);
      }
      all.count += answer->user_connections().count();
      all.is_in_jaas_config |= answer->user_connections().is_in_jaas_config();
    } else if (kafka::ErrorFor(answer.status()) == kafka::KafkaError::kClusterAuthorizationFailed) {
      return answer.status();
    } else {
      all.unreached.push_back(Printable(
          absl::StrFormat("broker %d: %s", brokers[i], std::string(answer.status().message()))));
    }
  }
  return all;
}

void WarnOfJaasConfig(const ConnectionsOfUser& connections) {
  if (!connections.is_in_jaas_config) return;
  SayOnStderr(
      "warning: sasl.jaas.config of a broker has a password for this user, which PLAIN and "
      "the console continue to use: remove it there, and restart the broker");
}

}  // namespace

int DisconnectPrincipal(AdminClient& admin, const ClientOptions& client,
                        const std::string& principal, bool is_side_effect) {
  const auto closed = RequestDisconnect(admin, principal, false, client.timeout_ms);
  if (!closed.ok()) return ReportUnreached("user not disconnected", closed.status(), client);
  const std::string line = absl::StrFormat("Closed %s of %s", Counted(closed->count, "connection"),
                                           Printable(principal));
  if (is_side_effect) {
    SayOnStderr(line);
  } else if (client.json()) {
    PrintJson(nlohmann::json{{"schema", "quorate.user.disconnect/1"},
                             {"closed", closed->count},
                             {"not_done", closed->unreached}});
  } else {
    PrintLine(line);
  }
  WarnOfJaasConfig(*closed);
  for (const std::string& broker : closed->unreached) SayOnStderr("not done: " + broker);
  return closed->unreached.empty() ? kExitDone : kExitPartly;
}

void WarnOfRemainingAccess(AdminClient& admin, const ClientOptions& client,
                           const std::string& principal) {
  const ConnectionsOfUser open =
      RequestDisconnect(admin, principal, true, client.timeout_ms).value_or(ConnectionsOfUser());
  WarnOfJaasConfig(open);
  if (open.count == 0) return;
  SayOnStderr(absl::StrFormat(
      "note: the user still has %s\n  next  %s", Counted(open.count, "open connection"),
      Printable(Suggest(client, "user disconnect " + ShellWord(principal)))));
}

}  // namespace quorate
