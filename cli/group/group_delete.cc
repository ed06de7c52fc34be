// quorate group delete
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/group_changes.h"
#include "base/printable.h"
#include "cli/group/group_options.h"
#include "cli/group/kafka_group_text.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using nlohmann::json;

// Says who is in the group, where that is why it stays.
absl::Status ExplainGroupError(BrokerClients& clients, const std::string& group,
                               const absl::Status& status) {
  if (kafka::ErrorFor(status) == KafkaError::kNonEmptyGroup) {
    const auto view = ViewGroup(clients, group).IgnoreGaps("only the members count");
    if (view.ok() && !view->members.empty()) {
      return kafka::KafkaStatus(KafkaError::kNonEmptyGroup,
                                absl::StrFormat("it has %s; stop them first", MembersText(*view)));
    }
  }
  return status;
}

absl::Status Delete(BrokerClients& clients, const std::string& group) {
  const auto view = ViewOrNearest(clients, group);
  return view.ok() ? DeleteGroup(clients, group) : view.status();
}

int PreviewGroupDeletion(BrokerClients& clients, const std::vector<std::string>& groups,
                         const GroupOptions& options, const std::string& what) {
  json out = {{"schema", "quorate.group.delete/1"}, {"dry_run", true}, {"groups", groups}};
  for (const std::string& group : groups) {
    const auto view = ViewOrNearest(clients, group, /*shows_lag=*/true);
    if (!view.ok())
      return ReportError(what, view.status(), Suggest(options.client, Suggestion("group list")));
    if (!view->members.empty()) {
      return ReportError(
          what, ExplainGroupError(clients, group, kafka::KafkaStatus(KafkaError::kNonEmptyGroup)));
    }
    if (options.client.json()) continue;
    PrintLine(Printable(absl::StrFormat(
        "Would delete group %s, with its offsets of %s; its lag is %s", group,
        Counted(std::ssize(view->positions), "partition"), Counted(view->lag(), "record"))));
  }
  if (options.client.json()) PrintJson(out);
  return kExitDone;
}

int ReportGroupDeletion(BrokerClients& clients, const GroupOutcomes& outcomes,
                        const GroupOptions& options) {
  std::vector<std::string> gone;
  int code = kExitDone;
  for (const auto& [group, status] : outcomes) {
    if (status.ok()) {
      gone.push_back(group);
      continue;
    }
    code = ReportError(absl::StrFormat("group '%s' not deleted", group),
                       ExplainGroupError(clients, group, status),
                       Suggest(options.client, Suggestion("group list")));
  }
  if (options.client.json()) {
    PrintJson(json{{"schema", "quorate.group.delete/1"}, {"dry_run", false}, {"groups", gone}});
  } else {
    for (const std::string& group : gone) PrintLine(Printable("Deleted group " + group));
  }
  return code != kExitDone && !gone.empty() ? +kExitPartly : code;
}

}  // namespace

int DeleteGroups(const GroupOptions& options) {
  const std::string what = "groups not deleted";
  return WithBrokers(options.client, what, [&](BrokerClients& clients) {
    const auto groups = GroupsAsked(clients, options);
    if (!groups.ok()) return ReportError(what, groups.status());
    if (options.dry_run) return PreviewGroupDeletion(clients, *groups, options, what);
    const std::string question =
        absl::StrFormat("Delete %s: %s, with all offsets?", Counted(std::ssize(*groups), "group"),
                        Printable(absl::StrJoin(*groups, ", ")));
    if (!groups->empty() && !Confirmed(options.yes, question)) {
      return ReportError(what, NotConfirmed());
    }
    GroupOutcomes outcomes;
    for (const std::string& group : *groups) outcomes[group] = Delete(clients, group);
    if (!options.kafka_output) return ReportGroupDeletion(clients, outcomes, options);
    Print(KafkaDeletedText(outcomes));
    return +kExitDone;
  });
}

}  // namespace quorate
