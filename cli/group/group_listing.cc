// quorate group list, describe
#include <algorithm>
#include <cstdio>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/group/group_options.h"
#include "cli/group/kafka_group_text.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "diagnosis/reconciliation_findings.h"
#include "history/past_answers.h"
#include "metadata/config/config_text.h"
#include "node/config/config_keys.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using nlohmann::json;

constexpr char kAll[] = "all";

// The words of `text`, each of which is one of `known`. ERRORS: kInvalidArgument.
absl::StatusOr<std::vector<std::string>> FilterOf(const char* option, const std::string& text,
                                                  const std::vector<std::string>& known) {
  if (text == kAll) return std::vector<std::string>();
  std::vector<std::string> words = SplitList(text);
  for (const std::string& word : words) {
    if (std::ranges::none_of(
            known, [&word](const std::string& one) { return absl::EqualsIgnoreCase(one, word); })) {
      return absl::InvalidArgumentError(
          absl::StrFormat("%s %s: some of %s expected", option, text, absl::StrJoin(known, ", ")));
    }
  }
  return words;
}

std::string NumberOrNone(int64_t number) { return number < 0 ? "-" : std::to_string(number); }

void Show(const std::vector<GroupLine>& groups, const GroupOptions& options) {
  if (options.kafka_output) {
    return Print(KafkaListText(groups, !options.list.types.empty(), !options.list.states.empty()));
  }
  if (options.client.json()) {
    json out = {{"schema", "quorate.group.list/1"}, {"groups", json::array()}};
    for (const GroupLine& group : groups) {
      out["groups"].push_back({{"group", group.id},
                               {"state", group.state},
                               {"type", absl::AsciiStrToLower(group.type)},
                               {"protocol", group.protocol},
                               {"coordinator", group.coordinator}});
    }
    return PrintJson(out);
  }
  std::vector<std::vector<std::string>> rows;
  for (const GroupLine& group : groups) {
    rows.push_back({group.id, group.state, group.protocol.empty() ? "-" : group.protocol,
                    std::to_string(group.coordinator), absl::AsciiStrToLower(group.type)});
  }
  PrintTable({"GROUP", "STATE", "PROTOCOL", "COORDINATOR", "TYPE"}, rows);
}

json AssignmentJson(const std::vector<PartitionName>& names) {
  json partitions = json::array();
  for (const auto& [topic, partition] : names)
    partitions.push_back({{"topic", topic}, {"partition", partition}});
  return partitions;
}

std::string AssignmentCell(const std::vector<PartitionName>& names) {
  std::vector<std::string> partitions;
  for (const auto& [topic, partition] : names)
    partitions.push_back(absl::StrFormat("%s/%d", topic, partition));
  return names.empty() ? "-" : absl::StrJoin(partitions, " ");
}

json JsonOf(const GroupView& view) {
  json members = json::array();
  for (const GroupMemberView& member : view.members) {
    members.push_back(
        {{"member_id", member.id},
         {"instance_id", member.instance_id},
         {"client_id", member.client_id},
         {"host", member.host},
         {"type", view.TypeOf(member)},
         {"epoch", view.epochs ? json(member.epoch) : json()},
         {"away", member.is_away()},
         {"subscribed_topics", view.epochs ? json(member.topics) : json()},
         {"subscribed_pattern", member.pattern.empty() ? json() : json(member.pattern)},
         {"partitions", AssignmentJson(member.partitions)},
         {"target_partitions", view.epochs ? AssignmentJson(member.target) : json()}});
    if (!view.is_streams()) continue;
    members.back()["active_tasks"] = member.active_tasks;
    members.back()["standby_tasks"] = member.standby_tasks;
  }
  json positions = json::array();
  for (const auto& [name, position] : view.positions) {
    const GroupMemberView* member = view.ReaderOf(name);
    positions.push_back({{"topic", name.first},
                         {"partition", name.second},
                         {"committed_offset", position.committed},
                         {"log_start_offset", position.begin},
                         {"log_end_offset", position.end},
                         {"lag", position.lag()},
                         {"member_id", member == nullptr ? json() : json(member->id)}});
    if (view.is_share()) positions.back()["start_offset"] = position.committed;
  }
  return {{"group", view.id},
          {"state", view.state},
          {"type", view.type()},
          {"epoch", view.epochs ? json(view.epochs->group) : json()},
          {"target_epoch", view.epochs ? json(view.epochs->target) : json()},
          {"assignor", view.assignor},
          {"coordinator", view.coordinator},
          {"lag", view.lag()},
          {"members", members},
          {"partitions", positions}};
}

std::string SubscriptionCell(const GroupMemberView& member) {
  std::vector<std::string> parts = member.topics;
  if (!member.pattern.empty()) parts.push_back("/" + member.pattern + "/");
  return parts.empty() ? "-" : absl::StrJoin(parts, " ");
}

void PrintTasks(const GroupView& view) {
  const auto cell = [](const std::vector<std::string>& tasks) {
    return tasks.empty() ? "-" : absl::StrJoin(tasks, " ");
  };
  std::vector<std::vector<std::string>> rows;
  for (const GroupMemberView& member : view.members) {
    rows.push_back({member.client_id, member.host, member.id, cell(member.active_tasks),
                    cell(member.standby_tasks),
                    member.is_away() ? "away" : std::to_string(member.epoch)});
  }
  PrintTable({"CLIENT", "HOST", "MEMBER", "ACTIVE TASKS", "STANDBY TASKS", "EPOCH"}, rows);
}

void PrintMembers(const GroupView& view) {
  if (view.is_streams()) return PrintTasks(view);
  std::vector<std::vector<std::string>> rows;
  for (const GroupMemberView& member : view.members) {
    rows.push_back({member.client_id, member.host, member.id, AssignmentCell(member.partitions)});
    if (!view.epochs) continue;
    rows.back().insert(rows.back().end(), {AssignmentCell(member.target),
                                           member.is_away() ? "away" : std::to_string(member.epoch),
                                           view.TypeOf(member), SubscriptionCell(member)});
  }
  std::vector<std::string> header = {"CLIENT", "HOST", "MEMBER", "PARTITIONS"};
  if (view.epochs) header.insert(header.end(), {"TARGET", "EPOCH", "TYPE", "SUBSCRIPTION"});
  PrintTable(header, rows);
}

void PrintPositions(const GroupView& view) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& [name, position] : view.positions) {
    const GroupMemberView* member = view.ReaderOf(name);
    rows.push_back({name.first, std::to_string(name.second), NumberOrNone(position.committed),
                    NumberOrNone(position.end),
                    position.end < 0 ? "-" : std::to_string(position.lag()),
                    member == nullptr ? "-" : member->client_id + " at " + member->host});
    if (const int64_t readers = view.is_share() ? view.CountReadersOf(name) : 0; readers > 1)
      rows.back().back() = Counted(readers, "member");
  }
  PrintTable(
      {"TOPIC", "PARTITION", view.is_share() ? "START" : "COMMITTED", "END", "LAG", "CONSUMER"},
      rows);
}

void Show(const GroupView& view, const GroupOptions& options) {
  const std::string assignor =
      view.assignor.empty() ? "" : absl::StrFormat(", assignor %s", view.assignor);
  PrintLine(Printable(absl::StrFormat("Group %s: %s, %s, coordinator %d%s, %s", view.id, view.state,
                                      Counted(std::ssize(view.members), "member"), view.coordinator,
                                      assignor, view.LagText())));
  if (view.is_share()) {
    PrintLine(absl::StrFormat("Type share, epoch %d", view.epochs->group));
  } else if (view.epochs) {
    PrintLine(absl::StrFormat("Type %s, epoch %d, target epoch %d, %s moving", view.type(),
                              view.epochs->group, view.epochs->target,
                              Counted(std::ssize(view.MovingPartitions()), "partition")));
  }
  for (const std::string& note : AwayMemberNotes(view)) PrintLine("Note: " + Printable(note));
  if (options.show.state) return;
  if (options.show.members && !view.members.empty()) PrintMembers(view);
  if (!options.show.members && !view.positions.empty()) PrintPositions(view);
  if (view.lag() > 0 || view.state == "NotReady") {
    PrintLine((view.state == "NotReady" ? "Why it is not ready: " : "Why it is behind: ") +
              Suggest(options.client, Suggestion("why group {group}", view.id)));
  }
}

void PrintAsKafka(BrokerClients& clients, const GroupView& view, const GroupOptions& options) {
  FlushOutput();
  std::fputs(KafkaStateNote(view).c_str(), stderr);
  if (options.show.members) {
    Print(KafkaMembersText(view, options.show.verbose));
  } else if (options.show.state) {
    const auto coordinator = clients.brokers().find(view.coordinator);
    Print(KafkaStateText(view, coordinator == clients.brokers().end() ? "" : coordinator->second,
                         options.show.verbose));
  } else {
    Print(KafkaOffsetsText(view, options.show.verbose));
  }
}

// All are known before the first is shown: one that is not there is an error of the whole command.
int DescribeAll(BrokerClients& clients, const GroupOptions& options, const std::string& what) {
  const auto names = GroupsAsked(clients, options);
  if (!names.ok()) return ReportError(what, names.status());
  std::map<std::string, GroupView> views;
  for (const std::string& name : *names) {
    auto view = ViewAsked(clients, options, name, /*shows_lag=*/true);
    const bool has_gone = options.groups.empty() && absl::IsNotFound(view.status());
    if (has_gone) continue;
    if (!view.ok() && options.groups.empty() && !options.kafka_output) {
      CommandGaps()->push_back(absl::StrFormat("group %s: %s", name, view.status().message()));
      continue;
    }
    if (!view.ok() && options.kafka_output && absl::IsNotFound(view.status())) {
      return ReportAsKafka(KafkaFailure(absl::StrFormat(
          "org.apache.kafka.common.errors.GroupIdNotFoundException: Group %s not found.", name)));
    }
    if (!view.ok()) {
      return ReportError(what, view.status(), Suggest(options.client, Suggestion("group list")));
    }
    views.emplace(name, *std::move(view));
  }
  json out = {{"schema", "quorate.group.describe/1"}, {"groups", json::array()}};
  for (const auto& [name, view] : views) {
    if (options.kafka_output) {
      PrintAsKafka(clients, view, options);
    } else if (options.client.json()) {
      out["groups"].push_back(JsonOf(view));
    } else {
      if (name != views.begin()->first) PrintLine("");
      Show(view, options);
    }
  }
  if (options.client.json()) {
    PrintJson(out);
  } else if (views.empty() && !options.kafka_output) {
    PrintLine(CommandGaps()->empty() ? "There are no groups" : "No groups were found");
  }
  return kExitDone;
}

}  // namespace

absl::StatusOr<std::vector<std::string>> GroupsAsked(BrokerClients& clients,
                                                     const GroupOptions& options) {
  if (!options.all_groups && !options.groups.empty()) return options.groups;
  const GroupList list = ListGroups(clients).Take(CommandGaps());
  if (options.kafka_output) Q_RETURN_IF_ERROR(list.status);
  std::vector<std::string> names;
  for (const GroupLine& group : list.groups) {
    if (group.of_consumers() || (group.is_share_or_streams() && !options.kafka_output))
      names.push_back(group.id);
  }
  return names;
}

absl::StatusOr<GroupView> ViewOrNearest(BrokerClients& clients, const std::string& group,
                                        bool shows_lag) {
  Gaps gaps;
  absl::StatusOr<GroupView> view = ViewGroup(clients, group).Take(&gaps);
  if (shows_lag || !view.ok()) AddGaps(std::move(gaps), CommandGaps());
  if (!absl::IsNotFound(view.status())) return view;
  return kafka::KafkaStatus(kafka::KafkaError::kGroupIdNotFound,
                            std::string(NotThere("group", group, GroupNames(clients)).message()));
}

absl::StatusOr<GroupView> ViewAsked(BrokerClients& clients, const GroupOptions& options,
                                    const std::string& group, bool shows_lag) {
  absl::StatusOr<GroupView> view = ViewOrNearest(clients, group, shows_lag);
  if (!view.ok() || !options.kafka_output || view->kind == GroupView::Kind::kConsumers) return view;
  return kafka::KafkaStatus(kafka::KafkaError::kGroupIdNotFound,
                            absl::StrFormat("'%s' is a %s group", group, view->type()));
}

std::string MembersText(const GroupView& group) {
  std::vector<std::string> members;
  for (const GroupMemberView& member : group.members) {
    members.push_back(absl::StrFormat("%s at %s", member.client_id, member.host));
    if (member.is_away())
      members.back() += absl::StrFormat(
          " (static member %s is away: wait until its session times out)", member.instance_id);
  }
  return absl::StrFormat("%s: %s", Counted(std::ssize(members), "member"),
                         absl::StrJoin(members, ", "));
}

int ReportAsKafka(const std::string& error) {
  PrintLine("\nError: " + error);
  return kExitDone;
}

int ListGroups(const GroupOptions& options) {
  const std::string what = "groups not listed";
  std::vector<std::string> known_states = {
      "Stable", "Empty",     "PreparingRebalance", "CompletingRebalance",
      "Dead",   "Assigning", "Reconciling"};
  std::vector<std::string> known_types = {"classic", "consumer"};
  if (!options.kafka_output) {
    known_states.emplace_back("NotReady");
    known_types.insert(known_types.end(), {"share", "streams"});
  }
  const auto states = FilterOf("--state", options.list.states, known_states);
  const auto types = FilterOf("--type", options.list.types, known_types);
  if (!states.ok() || !types.ok()) {
    return ReportUsage(what, states.ok() ? types.status() : states.status());
  }
  return WithBrokers(options.client, what, [&](BrokerClients& clients) {
    GroupList list = ListGroups(clients, *states, *types).Take(CommandGaps());
    if (!list.status.ok() && options.kafka_output) return ReportError(what, list.status);
    if (options.kafka_output) {
      std::erase_if(list.groups, [](const GroupLine& group) { return !group.of_consumers(); });
    }
    Show(list.groups, options);
    return +kExitDone;
  });
}

int DescribeGroups(const GroupOptions& options) {
  const std::string what = "groups not described";
  return WithBrokers(options.client, what,
                     [&](BrokerClients& clients) { return DescribeAll(clients, options, what); });
}

}  // namespace quorate
