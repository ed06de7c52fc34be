#include "cli/group/reset_plan.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/shared/partition_names.h"
#include "cli/terminal/output.h"
#include "cli/terminal/text_file.h"

namespace quorate {
namespace {

using GoalKind = OffsetGoal::Kind;

// Which partitions, and, from a file, at which offsets.
absl::StatusOr<GroupOffsets> Scope(BrokerClients& clients, const GroupOptions& options,
                                   const ResetWish& wish, const GroupView& view) {
  GroupOffsets scope;
  if (wish.goal.kind == GoalKind::kFile) {
    for (const OffsetLine& line : wish.lines) {
      if (line.group == view.id) scope[line.partition] = line.offset;
    }
  } else if (options.all_topics) {
    for (const auto& [name, position] : view.positions) {
      if (position.committed < 0) continue;
      scope[name] = wish.goal.kind == GoalKind::kOffset ? wish.goal.value : position.committed;
    }
  } else {
    Q_ASSIGN_OR_RETURN(const auto names, PartitionsNamed(clients, options.topics));
    for (const PartitionName& name : names) scope[name] = wish.goal.value;
  }
  if (!scope.empty()) return scope;
  absl::Status nothing = absl::FailedPreconditionError(
      wish.goal.kind == GoalKind::kFile
          ? absl::StrFormat("%s has no line of group '%s'", options.goal.from_file, view.id)
          : absl::StrFormat("group '%s' has no offsets yet; --topic names topics", view.id));
  if (!options.kafka_output) return nothing;
  CommandGaps()->emplace_back(nothing.message());
  return scope;
}

// Says that the partition does not have the offset that was asked for.
void NoteAdjusted(const PartitionName& name, const PlannedOffset& planned, bool by_time,
                  bool as_kafka) {
  const auto& [topic, index] = name;
  const bool is_higher = planned.wanted > planned.offset;
  if (by_time && as_kafka) {
    PrintLine(absl::StrFormat(
        "\nWarn: Partition %d from topic %s is empty. Falling back to latest known offset.", index,
        topic));
  } else if (by_time) {
    Note(absl::StrFormat("note: %s/%d has no record since then: the group resumes at its end",
                         topic, index));
  } else if (as_kafka) {
    Note(absl::StrFormat(
        "WARN New offset (%d) is %s offset for topic partition %s-%d. Value will be set to %d",
        planned.wanted, is_higher ? "higher than latest" : "lower than earliest", topic, index,
        planned.offset));
  } else {
    Note(absl::StrFormat("note: %s/%d has no offset %d: it %s at %d, and the group resumes there",
                         topic, index, planned.wanted, is_higher ? "ends" : "begins",
                         planned.offset));
  }
}

absl::StatusOr<GroupOffsets> OffsetsFor(BrokerClients& clients, const GroupOptions& options,
                                        const ResetWish& wish, const GroupView& view) {
  Q_ASSIGN_OR_RETURN(const GroupOffsets scope, Scope(clients, options, wish, view));
  Q_ASSIGN_OR_RETURN(const auto plan, PlanReset(clients, view, scope, wish.goal));
  GroupOffsets offsets;
  for (const auto& [name, planned] : plan) {
    offsets[name] = planned.offset;
    if (planned.offset != planned.wanted)
      NoteAdjusted(name, planned, wish.goal.kind == GoalKind::kSince, options.kafka_output);
  }
  return offsets;
}

// With a file, --all-groups means the file's groups, also those that the cluster does not have.
absl::StatusOr<std::vector<std::string>> GroupsToReset(BrokerClients& clients,
                                                       const GroupOptions& options,
                                                       const ResetWish& wish) {
  if (wish.goal.kind != GoalKind::kFile) return GroupsAsked(clients, options);
  std::set<std::string> in_file;
  for (const OffsetLine& line : wish.lines) in_file.insert(line.group);
  if (options.groups.empty()) return std::vector<std::string>(in_file.begin(), in_file.end());
  for (const std::string& group : options.groups) in_file.erase(group);
  for (const std::string& group : in_file)
    Note(absl::StrFormat("note: group '%s' is not selected, so its lines are not applied", group));
  return options.groups;
}

// Keeps the lines that --topic selects. Under Kafka's name, the whole file applies.
absl::Status SelectOffsetLines(const GroupOptions& options, std::vector<OffsetLine>* lines) {
  if (options.topics.empty()) return absl::OkStatus();
  std::set<PartitionName> others;
  for (const OffsetLine& line : *lines) others.insert(line.partition);
  for (const std::string& text : options.topics) {
    Q_ASSIGN_OR_RETURN(const NamedPartitions named, ParseNamedPartitions(text));
    const auto is_named = [&](const PartitionName& name) {
      return name.first == named.topic &&
             (named.partitions.empty() || std::ranges::count(named.partitions, name.second) > 0);
    };
    if (!options.kafka_output && std::ranges::none_of(*lines, is_named, &OffsetLine::partition))
      return absl::InvalidArgumentError(options.goal.from_file + " has no offsets of " + text);
    std::erase_if(others, is_named);
  }
  if (others.empty()) return absl::OkStatus();
  if (options.kafka_output) {
    Note("warning: --from-file also resets the partitions that --topic does not select");
    return absl::OkStatus();
  }
  std::erase_if(*lines, [&](const OffsetLine& line) { return others.contains(line.partition); });
  Note("note: --topic leaves out " + Counted(std::ssize(others), "partition") + " of the file");
  return absl::OkStatus();
}

// The partitions in which a share group has a start offset; none for another type.
std::set<PartitionName> SharePartitionsOf(const GroupView& view) {
  std::set<PartitionName> names;
  for (const auto& [name, position] : view.positions) {
    if (view.is_share() && position.committed >= 0) names.insert(name);
  }
  return names;
}

}  // namespace

void Note(const std::string& text) {
  FlushOutput();
  SayOnStderr(Printable(text));
}

absl::StatusOr<ResetWish> WishOf(const GroupOptions& options) {
  ResetWish wish;
  Q_ASSIGN_OR_RETURN(wish.goal, ParseGoal(options.goal, PosixClock().WallNow()));
  if (wish.goal.kind == GoalKind::kFile) {
    Q_ASSIGN_OR_RETURN(const auto lines, ReadLines(options.goal.from_file));
    const std::string only = options.groups.size() == 1 ? options.groups[0] : "";
    auto offsets = ParseOffsetLines(lines, only);
    if (!offsets.ok()) {
      return absl::InvalidArgumentError(
          absl::StrFormat("%s: %s", options.goal.from_file, offsets.status().message()));
    }
    if (offsets->empty())
      return absl::InvalidArgumentError(options.goal.from_file + " has no offsets");
    wish.lines = *std::move(offsets);
    Q_RETURN_IF_ERROR(SelectOffsetLines(options, &wish.lines));
  } else if (options.topics.empty() && !options.all_topics) {
    return absl::InvalidArgumentError("no topic is selected. Give --topic orders, or --all-topics");
  }
  return wish;
}

absl::StatusOr<std::map<std::string, ResetPlan>> PlansFor(BrokerClients& clients,
                                                          const GroupOptions& options,
                                                          const ResetWish& wish) {
  std::map<std::string, ResetPlan> plans;
  Q_ASSIGN_OR_RETURN(const auto groups, GroupsToReset(clients, options, wish));
  for (const std::string& group : groups) {
    absl::StatusOr<GroupView> view = ViewAsked(clients, options, group);
    const bool has_gone = options.groups.empty() && absl::IsNotFound(view.status());
    if (has_gone && wish.goal.kind != GoalKind::kFile) continue;
    ResetPlan& plan = plans[group];
    if (view.ok()) {
      plan.view = *std::move(view);
    } else if (absl::IsNotFound(view.status())) {
      plan.missing = std::string(view.status().message());
      if (options.is_share) plan.view.kind = GroupView::Kind::kShare;
    } else {
      return view.status();
    }
    plan.view.id = group;
    if (options.is_share && !plan.view.is_share()) {
      return absl::FailedPreconditionError(
          absl::StrFormat("'%s' is a %s group, not a share group", group, plan.view.type()));
    }
    if (plan.view.members.empty()) {
      Q_ASSIGN_OR_RETURN(plan.offsets, OffsetsFor(clients, options, wish, plan.view));
      if (wish.goal.kind == GoalKind::kCurrent) plan.kept = SharePartitionsOf(plan.view);
    } else if (options.kafka_output) {
      ReportAsKafka(
          absl::StrFormat("Assignments can only be reset if the group '%s' is inactive, but the "
                          "current state is %s.",
                          group, plan.view.state));
    } else {
      return absl::FailedPreconditionError(absl::StrFormat(
          "cannot reset offsets: group '%s' has %s. Stop its consumers and try again", group,
          MembersText(plan.view)));
    }
  }
  return plans;
}

}  // namespace quorate
