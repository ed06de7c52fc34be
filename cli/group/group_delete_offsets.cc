// quorate group delete-offsets: a group forgets where it was in some topics.
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/group_changes.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/group/group_options.h"
#include "cli/group/kafka_group_text.h"
#include "cli/shared/partition_names.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using nlohmann::json;

int ReportOutcomes(const PartitionResults& outcomes, const GroupOptions& options,
                   const std::string& what) {
  json out = {{"schema", "quorate.group.delete-offsets/1"},
              {"group", options.groups[0]},
              {"dry_run", options.dry_run},
              {"partitions", json::array()}};
  std::vector<std::vector<std::string>> rows;
  absl::Status first;
  for (const auto& [name, status] : outcomes) {
    if (!status.ok() && first.ok()) first = status;
    if (!status.ok()) continue;
    rows.push_back({name.first, std::to_string(name.second)});
    out["partitions"].push_back({{"topic", name.first}, {"partition", name.second}});
  }
  if (options.client.json()) {
    PrintJson(out);
  } else if (!rows.empty()) {
    PrintLine(options.dry_run ? "Would delete the offsets of" : "Deleted the offsets of");
    PrintTable({"TOPIC", "PARTITION"}, rows);
  }
  if (first.ok()) return kExitDone;
  const std::string why = kafka::ErrorFor(first) == KafkaError::kGroupSubscribedToTopic
                              ? "its members are subscribed to the topic; stop them first"
                              : std::string(first.message());
  const int code = ReportError(
      what, kafka::KafkaStatus(kafka::ErrorFor(first), why),
      Suggest(options.client, Suggestion("group describe {group} --members", options.groups[0])));
  return rows.empty() ? code : +kExitPartly;
}

// Of the partitions that are named, or of all that the group has offsets of.
absl::StatusOr<std::vector<PartitionName>> PartitionsToDelete(BrokerClients& clients,
                                                              const GroupOptions& options) {
  if (!options.all_topics) return PartitionsNamed(clients, options.topics);
  Q_ASSIGN_OR_RETURN(const GroupView view, ViewOrNearest(clients, options.groups[0]));
  std::vector<PartitionName> names;
  for (const auto& [name, position] : view.positions) {
    if (position.committed >= 0) names.push_back(name);
  }
  return names;
}

// Kafka's tool leaves out topics that are not there, and goes on.
int DeleteAsKafka(BrokerClients& clients, const GroupOptions& options) {
  PartitionResults missing;
  std::vector<PartitionName> names;
  for (const std::string& topic : options.topics) {
    const auto found = PartitionsNamed(clients, {topic});
    if (found.ok()) {
      names.insert(names.end(), found->begin(), found->end());
    } else if (absl::IsNotFound(found.status())) {
      missing[{topic, -1}] = kafka::KafkaStatus(KafkaError::kUnknownTopicOrPartition);
    } else {
      return ReportError("offsets not deleted", found.status());
    }
  }
  auto outcomes = DeleteOffsets(clients, options.groups[0], names);
  if (!outcomes.ok() && !absl::IsNotFound(outcomes.status())) {
    return ReportError("offsets not deleted", outcomes.status());
  }
  PartitionResults all = missing;
  for (const PartitionName& name : names) {
    all[name] = outcomes.ok() ? (*outcomes)[name] : outcomes.status();
  }
  Print(KafkaDeletedOffsetsText(options.groups[0], outcomes.status(), all));
  return kExitDone;
}

}  // namespace

int DeleteGroupOffsets(const GroupOptions& options) {
  const std::string& group = options.groups[0];
  const std::string what = absl::StrFormat("offsets of group '%s' not deleted", group);
  return WithBrokers(options.client, what, [&](BrokerClients& clients) {
    if (options.kafka_output) return DeleteAsKafka(clients, options);
    const auto view = ViewOrNearest(clients, group);
    if (!view.ok())
      return ReportError(what, view.status(), Suggest(options.client, Suggestion("group list")));
    const auto names = PartitionsToDelete(clients, options);
    if (!names.ok()) return ReportError(what, names.status());
    if (view->is_share()) {
      const absl::Status whole = CheckWholeTopics(*view, *names);
      if (!whole.ok()) return ReportUsage(what, whole);
    }
    if (options.dry_run) {
      PartitionResults planned;
      for (const PartitionName& name : *names) planned[name];
      return ReportOutcomes(planned, options, what);
    }
    const std::string question =
        absl::StrFormat("Delete the offsets of group %s for %s?", Printable(group),
                        Counted(std::ssize(*names), "partition"));
    if (!Confirmed(options.yes, question)) {
      return ReportError(what, NotConfirmed());
    }
    const auto outcomes = view->is_share() ? DeleteShareOffsets(clients, *view, *names)
                                           : DeleteOffsets(clients, group, *names);
    if (!outcomes.ok()) return ReportError(what, outcomes.status());
    return ReportOutcomes(*outcomes, options, what);
  });
}

}  // namespace quorate
