#include "cli/group/kafka_group_text.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "cli/shared/offset_goal.h"
#include "cli/terminal/text.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

constexpr char kNoValue[] = "-";

// Cells side by side, each but the last at least as wide as its column.
using Row = std::vector<std::string>;

std::string Line(const Row& cells, const std::vector<size_t>& widths) {
  std::string line;
  for (size_t i = 0; i < cells.size(); ++i) {
    if (i > 0) line += ' ';
    line += cells[i];
    const size_t width = i < widths.size() ? widths[i] : 0;
    line.append(width - std::min(width, DisplayWidth(cells[i])), ' ');
  }
  return line;
}

// Widens the columns `which` to what is in them.
void Widen(const std::vector<Row>& rows, const std::set<size_t>& which,
           std::vector<size_t>* widths) {
  for (const Row& row : rows) {
    for (const size_t i : which) (*widths)[i] = std::max((*widths)[i], DisplayWidth(row[i]));
  }
}

std::string OrNone(const std::string& text) { return text.empty() ? kNoValue : text; }
std::string OrNone(int64_t number) { return number < 0 ? kNoValue : std::to_string(number); }

// Java shows an address without a name as "/127.0.0.1".
std::string KafkaHostText(const GroupMemberView& member) { return "/" + member.host; }

Row OffsetRow(const GroupView& group, const PartitionName& name, const GroupMemberView* member,
              bool verbose) {
  const auto found = group.positions.find(name);
  const GroupPlace position = found == group.positions.end() ? GroupPlace() : found->second;
  const bool has_lag = position.committed >= 0 && position.end >= 0;
  Row row = {group.id, name.first, std::to_string(name.second)};
  if (verbose) row.push_back(OrNone(position.committed_epoch));
  row.push_back(OrNone(position.committed));
  row.push_back(OrNone(position.end));
  row.push_back(has_lag ? std::to_string(position.end - position.committed) : kNoValue);
  row.push_back(member == nullptr ? kNoValue : member->id);
  row.push_back(member == nullptr ? kNoValue : KafkaHostText(*member));
  row.push_back(member == nullptr ? kNoValue : member->client_id);
  return row;
}

// "orders:0,1;returns:0".
std::string AssignmentText(const std::vector<PartitionName>& names) {
  std::map<std::string, std::vector<int32_t>> topics;
  for (const auto& [topic, partition] : names) topics[topic].push_back(partition);
  std::vector<std::string> texts;
  for (auto& [topic, partitions] : topics) {
    std::sort(partitions.begin(), partitions.end());
    texts.push_back(topic + ":" + absl::StrJoin(partitions, ","));
  }
  return OrNone(absl::StrJoin(texts, ";"));
}

// An error as Java's exceptions tell it.
std::string JavaError(const absl::Status& status) {
  constexpr char kPackage[] = "org.apache.kafka.common.errors.";
  if (kafka::ErrorFor(status) == kafka::KafkaError::kGroupSubscribedToTopic) {
    return absl::StrFormat(
        "%sGroupSubscribedToTopicException: Deleting offsets of a topic is forbidden while the "
        "consumer group is actively subscribed to it.",
        kPackage);
  }
  if (kafka::ErrorFor(status) == kafka::KafkaError::kUnknownTopicOrPartition) {
    return absl::StrFormat(
        "%sUnknownTopicOrPartitionException: This server does not host this topic-partition.",
        kPackage);
  }
  if (kafka::ErrorFor(status) == kafka::KafkaError::kGroupIdNotFound) {
    return absl::StrFormat("%sGroupIdNotFoundException: The group id does not exist.", kPackage);
  }
  if (kafka::ErrorFor(status) == kafka::KafkaError::kNonEmptyGroup) {
    return absl::StrFormat("%sGroupNotEmptyException: The group is not empty.", kPackage);
  }
  return std::string(status.message());
}

}  // namespace

std::string KafkaListText(const std::vector<GroupLine>& groups, bool with_type, bool with_state) {
  std::string text;
  if (!with_type && !with_state) {
    for (const GroupLine& group : groups) text += group.id + "\n";
    return text;
  }
  std::vector<Row> rows;
  const auto add = [&](const std::string& id, const std::string& type, const std::string& state) {
    Row& row = rows.emplace_back(Row{id});
    if (with_type) row.push_back(type);
    if (with_state) row.push_back(state);
  };
  add("GROUP", "TYPE", "STATE");
  for (const GroupLine& group : groups) add(group.id, group.type, group.state);
  std::vector<size_t> widths = {15, 20, 20};
  Widen(rows, {0}, &widths);
  widths[0] += 10;
  for (const Row& row : rows) text += Line(row, widths) + "\n";
  return text;
}

std::string KafkaStateNote(const GroupView& group) {
  if (group.state == "Empty") {
    return absl::StrFormat("\nConsumer group '%s' has no active members.\n", group.id);
  }
  if (group.state == "Stable") return "";
  return absl::StrFormat("\nWarning: Consumer group '%s' is rebalancing.\n", group.id);
}

std::string KafkaOffsetsText(const GroupView& group, bool verbose) {
  std::vector<const GroupMemberView*> members;
  for (const GroupMemberView& member : group.members) members.push_back(&member);
  std::stable_sort(members.begin(), members.end(), [](const auto* a, const auto* b) {
    return a->partitions.size() > b->partitions.size();
  });
  Row header = {"GROUP", "TOPIC", "PARTITION"};
  if (verbose) header.emplace_back("LEADER-EPOCH");
  for (const char* name :
       {"CURRENT-OFFSET", "LOG-END-OFFSET", "LAG", "CONSUMER-ID", "HOST", "CLIENT-ID"}) {
    header.emplace_back(name);
  }
  std::vector<Row> rows = {header};
  std::set<PartitionName> assigned;
  for (const GroupMemberView* member : members) {
    const std::set<PartitionName> own(member->partitions.begin(), member->partitions.end());
    for (const PartitionName& name : own) rows.push_back(OffsetRow(group, name, member, verbose));
    assigned.insert(own.begin(), own.end());
  }
  for (const auto& [name, position] : group.positions) {
    if (position.committed < 0 || assigned.contains(name)) continue;
    rows.push_back(OffsetRow(group, name, nullptr, verbose));
  }
  if (rows.size() == 1) return "";
  const size_t more = verbose ? 1 : 0;
  std::vector<size_t> widths = {15, 15, 10, 15, 15, 15, 15, 15};
  if (verbose) widths.insert(widths.begin() + 3, 15);
  Widen(rows, {0, 1, 6 + more, 7 + more}, &widths);
  std::string text;
  for (const Row& row : rows) text += "\n" + Line(row, widths);
  return text + "\n";
}

std::string KafkaMembersText(const GroupView& group, bool verbose) {
  const bool with_instance =
      std::any_of(group.members.begin(), group.members.end(),
                  [](const GroupMemberView& member) { return !member.instance_id.empty(); });
  const auto row_of = [&](const Row& cells) {  // group, consumer, instance, ..., epochs
    Row row(cells.begin(), verbose ? cells.end() : cells.begin() + 6);
    if (!with_instance) row.erase(row.begin() + 2);
    return row;
  };
  std::vector<Row> rows = {
      row_of({"GROUP", "CONSUMER-ID", "GROUP-INSTANCE-ID", "HOST", "CLIENT-ID", "#PARTITIONS",
              "CURRENT-EPOCH", "CURRENT-ASSIGNMENT", "TARGET-EPOCH", "TARGET-ASSIGNMENT"})};
  const auto classic = std::ranges::count_if(group.members, &GroupMemberView::is_classic);
  const bool with_upgraded = verbose && classic > 0 && classic < std::ssize(group.members);
  if (with_upgraded) rows.back().emplace_back("UPGRADED");
  for (const GroupMemberView& member : group.members) {
    rows.push_back(row_of(
        {group.id, member.id, member.instance_id, KafkaHostText(member), member.client_id,
         std::to_string(member.partitions.size()),
         group.epochs ? std::to_string(member.epoch) : kNoValue, AssignmentText(member.partitions),
         OrNone(group.epochs ? group.epochs->target : -1), AssignmentText(member.target)}));
    if (with_upgraded) rows.back().emplace_back(member.is_classic ? "false" : "true");
  }
  std::vector<size_t> widths = {15, 15, 17, 15, 15, 15, 15, 20, 15, 20};
  std::set<size_t> wide = {0, 1, 2, 3, 4, 7};
  if (!with_instance) {
    widths.erase(widths.begin() + 2);
    wide = {0, 1, 2, 3, 6};
  }
  if (!verbose) wide.erase(with_instance ? 7 : 6);
  if (verbose) wide.insert(widths.size() - 1);
  Widen(rows, wide, &widths);
  std::string text = "\n";
  // A blank parts the columns of --verbose from the others, and stands there without them, too.
  for (const Row& row : rows) text += Line(row, widths) + (verbose ? "\n" : " \n");
  return text;
}

std::string KafkaStateText(const GroupView& group, const std::string& coordinator, bool verbose) {
  Row header = {"GROUP", "COORDINATOR (ID)", "ASSIGNMENT-STRATEGY", "STATE"};
  Row row = {group.id, absl::StrFormat("%s  (%d)", coordinator, group.coordinator),
             OrNone(group.assignor), group.state};
  if (verbose) {
    header.insert(header.end(), {"GROUP-EPOCH", "TARGET-ASSIGNMENT-EPOCH"});
    const GroupEpochs epochs = group.epochs.value_or(GroupEpochs{-1, -1});
    row.insert(row.end(), {OrNone(epochs.group), OrNone(epochs.target)});
  }
  header.emplace_back("#MEMBERS");
  row.push_back(std::to_string(group.members.size()));
  std::vector<size_t> widths = {15, 25, 20, 20};
  if (verbose) widths.insert(widths.end(), {15, 25});
  Widen({row}, {0, 1}, &widths);
  return "\n" + Line(header, widths) + "\n" + Line(row, widths) + "\n";
}

std::string KafkaResetText(const std::map<std::string, GroupOffsets>& groups) {
  std::vector<Row> rows;
  if (!groups.empty()) rows.push_back({"GROUP", "TOPIC", "PARTITION", "NEW-OFFSET"});
  for (const auto& [group, offsets] : groups) {
    for (const auto& [name, offset] : offsets) {
      rows.push_back({group, name.first, std::to_string(name.second), std::to_string(offset)});
    }
  }
  std::vector<size_t> widths = {15, 15, 10};
  Widen(rows, {0, 1}, &widths);
  std::string text;
  for (const Row& row : rows) text += "\n" + Line(row, widths);
  return text + "\n";
}

std::string KafkaExportText(const std::map<std::string, GroupOffsets>& groups, bool with_group) {
  std::string text;
  for (const auto& [group, offsets] : groups) {
    for (const auto& [name, offset] : offsets) {
      if (with_group) text += CsvField(group) + ",";
      absl::StrAppendFormat(&text, "%s,%d,%d\n", CsvField(name.first), name.second, offset);
    }
  }
  return text;
}

std::string KafkaDeletedText(const GroupOutcomes& groups) {
  std::vector<std::string> gone;
  std::string failed;
  for (const auto& [group, status] : groups) {
    if (status.ok()) {
      gone.push_back(group);
    } else {
      absl::StrAppendFormat(&failed, "* Group '%s' could not be deleted due to: %s\n", group,
                            JavaError(status));
    }
  }
  if (failed.empty()) {
    return absl::StrFormat("Deletion of requested consumer groups ('%s') was successful.\n",
                           absl::StrJoin(gone, "', '"));
  }
  std::string text = "\nError: Deletion of some consumer groups failed:\n" + failed;
  if (!gone.empty()) {
    absl::StrAppendFormat(&text, "\nThese consumer groups were deleted successfully: '%s'\n",
                          absl::StrJoin(gone, "', '"));
  }
  return text;
}

std::string KafkaDeletedOffsetsText(const std::string& group, const absl::Status& whole,
                                    const PartitionResults& partitions) {
  std::vector<Row> rows = {{"TOPIC", "PARTITION", "STATUS"}};
  bool has_refused = false;
  for (const auto& [name, status] : partitions) {
    has_refused |= !status.ok() && name.second >= 0;
    rows.push_back({name.first, OrNone(name.second),
                    status.ok() ? "Successful" : "Error: " + JavaError(status)});
  }
  std::string text;
  if (!whole.ok()) {
    text = "\nError: The group id does not exist.\n";
  } else if (has_refused) {
    text = "\nError: Encountered some partition-level error, see the follow-up details.\n";
  } else {
    text = absl::StrFormat("Request succeeded for deleting offsets from group %s.\n", group);
  }
  std::vector<size_t> widths = {15, 10, 15};
  Widen(rows, {0}, &widths);
  for (const Row& row : rows) text += "\n" + Line(row, widths);
  return text + "\n";
}

std::string KafkaFailure(std::string_view why) {
  return absl::StrFormat("Executing consumer group command failed due to %s", why);
}

}  // namespace quorate
