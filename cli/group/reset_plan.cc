#include "cli/group/reset_plan.h"

#include <utility>

#include "absl/strings/str_format.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "cli/terminal/output.h"
#include "cli/terminal/text.h"
#include "cli/terminal/text_file.h"
#include "cli/topic/partition_names.h"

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
      if (position.committed >= 0) scope[name] = position.committed;
    }
  } else {
    Q_ASSIGN_OR_RETURN(const auto names, PartitionsNamed(clients, options.topics));
    for (const PartitionName& name : names) scope[name] = wish.goal.value;
  }
  if (!scope.empty() || options.kafka_output) return scope;
  return absl::FailedPreconditionError(
      wish.goal.kind == GoalKind::kFile
          ? absl::StrFormat("%s has no line of group '%s'", options.goal.from_file, view.id)
          : absl::StrFormat("group '%s' has no offsets yet; --topic names topics", view.id));
}

// `offset`, or the nearest one that the partition has.
int64_t Clamped(const PartitionName& name, int64_t offset, const GroupPlace& ends,
                const GroupOptions& options) {
  if (offset >= ends.begin && offset <= ends.end) return offset;
  const bool is_behind = offset > ends.end;
  const int64_t nearest = is_behind ? ends.end : ends.begin;
  if (options.kafka_output) {
    Note(absl::StrFormat(
        "WARN New offset (%d) is %s offset for topic partition %s-%d. Value will be set to %d",
        offset, is_behind ? "higher than latest" : "lower than earliest", name.first, name.second,
        nearest));
  } else {
    Note(absl::StrFormat("note: %s/%d has no offset %d: it %s at %d, and the group goes on there",
                         name.first, name.second, offset, is_behind ? "ends" : "begins", nearest));
  }
  return nearest;
}

// Where one partition is read on. `since`: its first record of the time that is wished for; -1:
// there is none.
absl::StatusOr<int64_t> OffsetFor(const PartitionName& name, const GroupPlace& at,
                                  const ResetWish& wish, int64_t given, int64_t since,
                                  const GroupOptions& options) {
  switch (wish.goal.kind) {
    case GoalKind::kEarliest:
      return at.begin;
    case GoalKind::kLatest:
      return at.end;
    case GoalKind::kCurrent:
      return at.committed >= 0 ? at.committed : at.end;
    case GoalKind::kShift:
      if (at.committed < 0) {
        return absl::FailedPreconditionError(absl::StrFormat(
            "the group has no offset of %s/%d that could be shifted", name.first, name.second));
      }
      return Clamped(name, at.committed + wish.goal.value, at, options);
    case GoalKind::kSince:
      if (since >= 0) return since;
      if (options.kafka_output) {
        PrintLine(
            absl::StrFormat("\nWarn: Partition %d from topic %s is empty. Falling back to "
                            "latest known offset.",
                            name.second, name.first));
      } else {
        Note(absl::StrFormat("note: %s/%d has no record since then: the group goes on at its end",
                             name.first, name.second));
      }
      return at.end;
    case GoalKind::kOffset:
    case GoalKind::kFile:
      return Clamped(name, given, at, options);
  }
  return absl::InternalError("no such goal");
}

absl::StatusOr<GroupOffsets> OffsetsFor(BrokerClients& clients, const GroupOptions& options,
                                        const ResetWish& wish, const GroupView& view) {
  Q_ASSIGN_OR_RETURN(const GroupOffsets scope, Scope(clients, options, wish, view));
  std::map<PartitionName, GroupPlace> positions;
  std::vector<PartitionName> names;
  for (const auto& [name, offset] : scope) {
    const auto known = view.positions.find(name);
    if (known != view.positions.end()) positions[name].committed = known->second.committed;
    positions[name];
    names.push_back(name);
  }
  Q_RETURN_IF_ERROR(ReadEnds(clients, &positions));
  std::map<PartitionName, int64_t> since;
  if (wish.goal.kind == GoalKind::kSince) {
    Q_ASSIGN_OR_RETURN(since, OffsetsSince(clients, names, wish.goal.value));
  }
  GroupOffsets offsets;
  for (const auto& [name, given] : scope) {
    const GroupPlace& at = positions[name];
    const auto found = since.find(name);
    if (at.begin < 0 || at.end < 0 ||
        (wish.goal.kind == GoalKind::kSince && found == since.end())) {
      return absl::UnavailableError(
          absl::StrFormat("%s/%d is not there, or has no leader", name.first, name.second));
    }
    Q_ASSIGN_OR_RETURN(
        offsets[name],
        OffsetFor(name, at, wish, given, found == since.end() ? -1 : found->second, options));
  }
  return offsets;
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
    wish.lines = *std::move(offsets);
  } else if (options.topics.empty() && !options.all_topics) {
    return absl::InvalidArgumentError("of which topics? Give --topic orders, or --all-topics");
  }
  return wish;
}

absl::StatusOr<std::map<std::string, ResetPlan>> PlansFor(BrokerClients& clients,
                                                          const GroupOptions& options,
                                                          const ResetWish& wish) {
  std::map<std::string, ResetPlan> plans;
  Q_ASSIGN_OR_RETURN(const auto groups, GroupsAsked(clients, options));
  for (const std::string& group : groups) {
    absl::StatusOr<GroupView> view = ViewOrNearest(clients, group);
    const bool has_gone = options.groups.empty() && absl::IsNotFound(view.status());
    if (has_gone) continue;
    ResetPlan& plan = plans[group];
    if (view.ok()) {
      plan.view = *std::move(view);
    } else if (absl::IsNotFound(view.status())) {
      plan.missing = std::string(view.status().message());
    } else {
      return view.status();
    }
    plan.view.id = group;
    if (plan.view.members.empty()) {
      Q_ASSIGN_OR_RETURN(plan.offsets, OffsetsFor(clients, options, wish, plan.view));
    } else if (options.kafka_output) {
      ReportAsKafka(
          absl::StrFormat("Assignments can only be reset if the group '%s' is inactive, but the "
                          "current state is %s.",
                          group, plan.view.state));
    } else {
      return absl::FailedPreconditionError(
          absl::StrFormat("group '%s' has %s; they would go on where they are. Stop them first",
                          group, MembersText(plan.view)));
    }
  }
  return plans;
}

}  // namespace quorate
