#include "chaos/runner/chaos_control.h"

#include <algorithm>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "absl/strings/cord.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/error_reason.h"
#include "base/json_parse.h"
#include "base/status_macros.h"
#include "client/blocking/admin_client.h"
#include "client/blocking/http_call.h"
#include "cluster/quickstart/quickstart_client.h"

namespace quorate {
namespace {

using nlohmann::json;

constexpr char kUnreached[] = "quorate.dev/chaos-unreached";

absl::Status NoControl(const std::string& url) {
  return absl::DataLossError(url + " is no control of a chaos proxy");
}

absl::Status Unreached(absl::Status status) {
  status.SetPayload(kUnreached, absl::Cord());
  return status;
}

absl::Status InjectIntoQuickstart(const QuickstartRecord& quickstart, int32_t node,
                                  const NodeFault& fault) {
  if (fault.timing.needs_proxy()) {
    return absl::InvalidArgumentError(
        absl::StrFormat("%s needs a cluster from `quorate cluster up --chaos`",
                        fault.timing.duration > Micros(0) ? "--for" : "this option"));
  }
  if (node != kAllNodes)
    return InjectQuickstartFault(quickstart, NodeId(node), fault.name, fault.anyway);
  // A node that starts without a majority does not serve, so only the last one is waited for.
  absl::Status status;
  for (int32_t id = 1; id <= std::ssize(quickstart.servers); ++id) {
    status.Update(InjectQuickstartFault(quickstart, NodeId(id), fault.name, /*anyway=*/true,
                                        /*awaits_service=*/id == std::ssize(quickstart.servers)));
  }
  return status;
}

}  // namespace

absl::StatusOr<std::string> ChaosControl::Ask(const std::string& method, const std::string& target,
                                              const std::string& body, int timeout_ms) const {
  if (url.empty()) {
    return Unreached(absl::FailedPreconditionError(
        absl::StrFormat("this needs a cluster behind a chaos proxy: start one, or name its proxy "
                        "with --control or $%s",
                        kChaosVariable)));
  }
  const absl::StatusOr<HttpMessage> answer = HttpCall(url, method, target, body, timeout_ms);
  if (absl::IsUnavailable(answer.status())) return Unreached(answer.status());
  if (!answer.ok()) return answer.status();
  const json said = ParseJson(answer->body);
  if (!said.is_object()) return NoControl(url);
  if (answer->status < 400) return answer->body;
  const auto error = said.find("error");
  const bool says_why = error != said.end() && error->is_string();
  const std::string why = says_why ? error->get<std::string>() : "refused";
  if (said.contains("loses_majority"))
    return WithReason(absl::FailedPreconditionError(why), ErrorReason::kLosesMajority);
  return answer->status == 400   ? absl::InvalidArgumentError(why)
         : answer->status == 404 ? absl::NotFoundError(why)
                                 : absl::FailedPreconditionError(why);
}

absl::StatusOr<std::vector<std::string>> ChaosControl::Texts(const std::string& target,
                                                             const char* list,
                                                             const char* field) const {
  Q_ASSIGN_OR_RETURN(const std::string answer, Ask("GET", target));
  const json found = ParseOwnJson(answer).value(list, json::array());
  if (!found.is_array()) return NoControl(url);
  std::vector<std::string> texts;
  for (const json& one : found) {
    const json text = field == nullptr ? one : one.is_object() ? one.value(field, json()) : json();
    if (!text.is_string()) return NoControl(url);
    texts.push_back(text.get<std::string>());
  }
  return texts;
}

absl::StatusOr<std::vector<Endpoint>> ChaosControl::Brokers() const {
  const absl::StatusOr<std::vector<std::string>> servers =
      quickstart ? quickstart->servers : Texts("/v1/brokers", "brokers");
  if (!servers.ok()) return servers.status();
  std::vector<Endpoint> brokers;
  for (const std::string& server : *servers) {
    if (const auto endpoint = ParseServer(server)) brokers.push_back(*endpoint);
  }
  return brokers;
}

absl::Status ChaosControl::Inject(int32_t node, const NodeFault& fault) const {
  if (quickstart) return InjectIntoQuickstart(*quickstart, node, fault);
  std::string query = absl::StrFormat("%s%s%s", fault.anyway ? "&anyway=1" : "",
                                      fault.is_part ? "&quiet=1" : "", fault.timing.Query());
  if (!query.empty()) query.front() = '?';
  const std::string target = node == kAllNodes ? "all" : std::to_string(node);
  return Ask("POST", absl::StrFormat("/v1/nodes/%s/%s%s", target, fault.name, query), "",
             order_timeout_ms)
      .status();
}

absl::StatusOr<bool> ChaosControl::HasLiveRules() const {
  if (quickstart) return false;
  Q_ASSIGN_OR_RETURN(const std::string rules, Ask("GET", "/v1/rules"));
  return std::ranges::any_of(
      ParseOwnJson(rules).value("rules", json::array()), [](const json& one) {
        return one.value("ends_in_ms", int64_t{0}) > 0 && !one.value("spent", false);
      });
}

absl::Status ChaosControl::NoteFailure(const std::string& what) const {
  return quickstart ? absl::OkStatus() : Ask("POST", "/v1/failures", what).status();
}

absl::StatusOr<ChaosControl> QuickstartControl() {
  const char* const chosen = std::getenv("QUORATE_BOOTSTRAP_SERVER");
  ChaosControl control;
  Q_ASSIGN_OR_RETURN(control.quickstart, FindQuickstart(chosen == nullptr ? "" : chosen));
  Q_ASSIGN_OR_RETURN(control.login,
                     ClusterAccess::ByFile(absl::StrJoin(control.quickstart->servers, ","),
                                           control.quickstart->command_config));
  return control;
}

bool IsUnreached(const absl::Status& status) { return status.GetPayload(kUnreached).has_value(); }

}  // namespace quorate
