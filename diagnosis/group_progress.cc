#include "diagnosis/group_progress.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_format.h"
#include "admin/configs.h"
#include "admin/suggestion.h"
#include "admin/topics.h"
#include "base/printable.h"
#include "diagnosis/finding/wording.h"
#include "diagnosis/stall_probes.h"
#include "metadata/config/config_text.h"
#include "metadata/config/group_config.h"

namespace quorate {
namespace {

// How long a group is watched to see whether it gets on; twice as long if it seems not to, as many
// clients commit every five seconds.
constexpr int kWatchMs = 3000;

std::string Name(const PartitionName& name) {
  return absl::StrFormat("%s/%d", name.first, name.second);
}

bool IsAtOpenTransaction(const GroupPlace& position) {
  return position.stable_end >= 0 && position.stable_end < position.end &&
         std::max(position.committed, position.begin) >= position.stable_end;
}

bool SharesCommittedRecords(BrokerClients& clients, const GroupView& view) {
  const auto configs = DescribeConfigs(clients.At(view.coordinator), kGroupResource, view.id);
  return configs.ok() && std::ranges::any_of(*configs, [](const DescribedConfig& config) {
           return config.name == kShareIsolation && config.value == "read_committed";
         });
}

Problem ProblemOfStalled(const WatchedGroup& group, const PartitionName& name) {
  const GroupPlace& position = group.after.positions.at(name);
  if (group.after.ReaderOf(name) == nullptr) return Problem::kGroupUnassigned;
  if (group.pending.contains(name)) return Problem::kGroupAwaitsOffsets;
  if (IsAtOpenTransaction(position)) return Problem::kGroupAwaitsTransaction;
  if (position.committed >= 0) return Problem::kGroupStalled;
  // With auto.offset.reset=latest, it has nothing to commit until a record is written.
  return position.end > group.before.positions.at(name).end ? Problem::kGroupCommitsNothing
                                                            : Problem::kGroupMayBeAtEnd;
}

// Adds a partition that has lag, and did not progress, to the group's finding of its problem.
void AddStalled(const WatchedGroup& group, const PartitionName& name,
                std::map<Problem, WhyFinding>* stalls) {
  const GroupView& view = group.after;
  const GroupPlace& position = view.positions.at(name);
  const Problem problem = ProblemOfStalled(group, name);
  const int64_t offset =
      problem == Problem::kGroupAwaitsTransaction ? position.stable_end : position.committed;
  WhyFinding& finding =
      stalls
          ->try_emplace(problem, problem, FindingScope{.group = view.id}, Facts{{"offset", offset}})
          .first->second;
  finding.scope.partitions.push_back(name);
  finding.evidence["watched_ms"] = group.span;
  if (problem == Problem::kGroupAwaitsOffsets)
    finding.evidence["offsets_partition"] = group.offsets_partition;
  finding.evidence["lag"] = finding.Number("lag", 0) + position.lag();
  if (const GroupMemberView* const member = view.ReaderOf(name))
    finding.scope.clients.insert({member->client_id, member->host});
}

// The partitions with lag that did not advance, and that may only be waiting for their turn.
std::vector<std::string> PassedOver(const WatchedGroup& group) {
  const std::vector<PartitionName> standing = StandingPartitions(group);
  std::vector<std::string> names;
  for (const auto& [name, position] : group.after.positions) {
    const auto was = group.before.positions.find(name);
    if (was != group.before.positions.end() && WaitingIn(was->second) > 0 && position.lost() == 0 &&
        position.committed == was->second.committed && group.after.ReaderOf(name) != nullptr &&
        !std::ranges::binary_search(standing, name))
      names.push_back(Name(name));
  }
  return names;
}

WhyFinding FallingBehind(const GroupView& view, Facts evidence) {
  WhyFinding finding(Problem::kGroupFallsBehind, {.group = view.id}, std::move(evidence));
  for (const GroupMemberView& member : view.members)
    finding.scope.clients.insert({member.client_id, member.host});
  finding.remedies = {
      {view.members.size() < view.positions.size() ? Remedy::kAddMembers : Remedy::kAddPartitions}};
  return finding;
}

bool AwaitsTarget(const WatchedGroup& group) {
  const auto is_assigning = [](const GroupView& view) {
    return view.type() == "consumer" && view.state == "Assigning";
  };
  return is_assigning(group.before) && is_assigning(group.after) &&
         group.before.epochs->target == group.after.epochs->target &&
         !std::ranges::all_of(group.after.members, &GroupMemberView::is_away);
}

// A target is computed by the first heartbeat after the assignment interval at the latest.
WallMillis TimeToAssign(BrokerClients& clients, const GroupView& view) {
  constexpr WallMillis kDefaultMaxMs = 15'000;  // of each interval
  WallMillis time = 2000;                       // for the assignor and the commit
  const auto configs = DescribeConfigs(clients.At(view.coordinator), kGroupResource, view.id);
  if (!configs.ok()) return time + (2 * kDefaultMaxMs);
  for (const DescribedConfig& config : *configs) {
    if (config.name == kGroupAssignmentInterval || config.name == kGroupHeartbeatInterval)
      time += ParseInteger(config.value.value_or("")).value_or(kDefaultMaxMs);
  }
  return time;
}

// The partitions of a consumer-type group that pause because they change their owner.
std::set<PartitionName> HandedOver(const WatchedGroup& group) {
  std::set<PartitionName> names;
  for (const GroupView* view : {&group.before, &group.after}) {
    names.merge(view->MovingPartitions());
    for (const GroupMemberView& member : view->members) {
      if (member.is_away()) names.insert(member.partitions.begin(), member.partitions.end());
    }
  }
  if (!group.after.epochs) return names;
  for (const auto& [name, position] : group.after.positions) {
    const GroupMemberView* const was = group.before.ReaderOf(name);
    const GroupMemberView* const now = group.after.ReaderOf(name);
    if (was == nullptr || now == nullptr || was->id != now->id) names.insert(name);
  }
  return names;
}

bool HasCommitted(const GroupView& view) {
  return std::ranges::any_of(view.positions,
                             [](const auto& one) { return one.second.committed >= 0; });
}

}  // namespace

bool SharesUpToTransaction(BrokerClients& clients, const GroupView& view) {
  return view.is_share() && !view.members.empty() &&
         std::ranges::any_of(view.positions, IsAtOpenTransaction,
                             [](const auto& one) -> const GroupPlace& { return one.second; }) &&
         SharesCommittedRecords(clients, view);
}

WhyFindings StallsAtTransactions(const WatchedGroup& group) {
  std::map<Problem, WhyFinding> stalls;
  for (const auto& [name, position] : group.after.positions) {
    const auto before = group.before.positions.find(name);
    if (before != group.before.positions.end() && IsAtOpenTransaction(position) &&
        before->second.stable_end == position.stable_end && group.after.ReaderOf(name) != nullptr)
      AddStalled(group, name, &stalls);
  }
  WhyFindings findings;
  for (auto& [problem, finding] : stalls) findings.push_back(std::move(finding));
  return findings;
}

int64_t WaitingIn(const GroupPlace& position) {
  return std::max<int64_t>(position.lag() - position.lost(), 0);
}

int64_t WaitingIn(const GroupView& view) {
  int64_t sum = 0;
  for (const auto& [name, position] : view.positions) sum += WaitingIn(position);
  return sum;
}

std::string LagSummary(const GroupView& view) {
  const int64_t lag = view.lag(), waiting = WaitingIn(view);
  if (lag == waiting) return view.LagText();
  return absl::StrFormat("%s (%d waiting, %d deleted unread)", view.LagText(), waiting,
                         lag - waiting);
}

GroupPace PaceOf(const WatchedGroup& group) {
  bool has_committed = false;
  for (const auto& [name, position] : group.after.positions) {
    if (position.committed < 0) continue;
    has_committed = true;
    const auto was = group.before.positions.find(name);
    if (was == group.before.positions.end() || was->second.committed != position.committed) {
      return GroupPace::kGetsOn;
    }
  }
  if (!has_committed) {
    const bool has_nothing_to_read = !group.after.positions.empty() && WaitingIn(group.after) == 0;
    return has_nothing_to_read ? GroupPace::kUnknown : GroupPace::kStandsStill;
  }
  if (group.after.members.empty()) return GroupPace::kUnknown;
  // A rebalance of the consumer protocol does not stop the group.
  const bool is_consuming = group.after.epochs || group.after.state == "Stable";
  const bool has_read_all = is_consuming && WaitingIn(group.after) == 0;
  return has_read_all ? GroupPace::kGetsOn : GroupPace::kStandsStill;
}

void AddUnassigned(BrokerClients& clients, GroupView* view) {
  std::set<PartitionName> owned;
  std::set<std::string> topics;
  for (const GroupMemberView& member : view->members)
    owned.insert(member.partitions.begin(), member.partitions.end());
  for (const auto& [topic, index] : owned) topics.insert(topic);
  if (view->state != "Stable" || view->epochs || topics.empty())
    return;  // The broker assigns for those.
  const auto metadata = MetadataOf(clients, {topics.begin(), topics.end()});
  if (!metadata.ok()) return;
  std::map<PartitionName, GroupPlace> others;
  for (const auto& topic : metadata->topics) {
    for (const auto& partition : topic.partitions) {
      const PartitionName name(topic.name.value_or(""), partition.partition_index);
      if (!owned.contains(name) && !view->positions.contains(name)) others[name];
    }
  }
  if (others.empty() ||
      !ReadEnds(clients, &others).IgnoreGaps("other checks name offline partitions").ok())
    return;
  std::erase_if(others, [](const auto& one) { return one.second.lag() <= 0; });
  view->positions.merge(others);
}

void Watch(BrokerClients& clients, std::vector<WatchedGroup>* groups) {
  const WallMillis begin = clients.clock().WallNow();
  // The round and the time from which a group is measured that had committed nothing before.
  std::map<std::string, std::pair<int, WallMillis>> starts;
  for (const WatchedGroup& group : *groups) starts[group.before.id] = {0, begin};
  constexpr int kMaxRounds = 11;  // covers the longest intervals that brokers allow by default
  for (int round = 0; round < kMaxRounds; ++round) {
    const auto is_watched = [&](const WatchedGroup& group) {
      if (group.span < group.target_due.value_or(0)) return true;
      return round < starts[group.before.id].first + 2 &&
             (group.span == 0 || PaceOf(group) != GroupPace::kGetsOn ||
              !StandingPartitions(group).empty());
    };
    if (std::ranges::none_of(*groups, is_watched)) break;
    clients.Sleep(Millis(kWatchMs));
    for (WatchedGroup& group : *groups) {
      if (!is_watched(group)) continue;
      const auto view = ViewGroup(clients, group.before.id).IgnoreGaps("named by the first view");
      if (view.ok()) AddUnassigned(clients, &(group.after = *view));
      if (!view.ok() || !AwaitsTarget(group)) {
        group.target_due.reset();
      } else if (!group.target_due) {
        group.target_due = TimeToAssign(clients, group.after);
      }
      group.span =
          std::max<WallMillis>(clients.clock().WallNow() - starts[group.before.id].second, 1);
      if (round < 2 && !HasCommitted(group.before) && HasCommitted(group.after) &&
          WaitingIn(group.after) > 0) {
        starts[group.before.id] = {round + 1, clients.clock().WallNow()};
        group.before = group.after;
        group.span = 0;
      }
    }
  }
  for (WatchedGroup& group : *groups) {
    if (!group.before.is_share()) ProbeStalls(clients, &group);
  }
}

bool IsRead(const GroupView& view, const std::string& topic) {
  return std::ranges::any_of(view.members, [&topic](const auto& member) {
    return std::ranges::any_of(member.partitions,
                               [&topic](const PartitionName& name) { return name.first == topic; });
  });
}

void CompareProgress(const WatchedGroup& group, WhyFindings* findings,
                     std::vector<std::string>* words) {
  const GroupView& before = group.before;
  const GroupView& after = group.after;
  const std::set<PartitionName> handed_over = HandedOver(group);
  std::map<Problem, WhyFinding> stalls;
  bool is_stalled = false;
  int64_t read = 0;
  int64_t written = 0;
  int64_t most_written = 0;
  PartitionName hottest;
  for (const PartitionName& name : StandingPartitions(group)) {
    is_stalled |= ProblemOfStalled(group, name) != Problem::kGroupMayBeAtEnd;
    if (!group.ignored.contains(name) && !handed_over.contains(name))
      AddStalled(group, name, &stalls);
  }
  for (const auto& [name, position] : after.positions) {
    const auto was = before.positions.find(name);
    if (was == before.positions.end()) continue;
    const int64_t here = position.end - was->second.end;
    if (was->second.committed >= 0) {
      read += std::max<int64_t>(position.committed - was->second.committed, 0);
    }
    written += std::max<int64_t>(here, 0);
    if (here > most_written) std::tie(most_written, hottest) = std::pair(here, name);
  }
  for (auto& [problem, finding] : stalls) findings->push_back(std::move(finding));
  const auto per_second = [&group](int64_t records) { return records * 1000 / group.span; };
  const std::string state = absl::StrFormat("%s: %s, %s", after.id, after.state,
                                            Counted(std::ssize(after.members), "member"));
  words->push_back(after.positions.empty()
                       ? state + ", and nothing committed"
                       : absl::StrFormat("%s, %s; reads %d records/s, %d/s are written", state,
                                         LagSummary(after), per_second(read), per_second(written)));
  if (const auto passed = PassedOver(group); !passed.empty())
    words->push_back("it committed nothing on " + SomeOf(passed) +
                     " while it worked through a backlog in other partitions; if that lasts, it is "
                     "stalled there");
  if (is_stalled || !FallsBehind(read, written, WaitingIn(after), group.span)) return;
  WhyFinding finding = FallingBehind(
      after,
      {{"reads", per_second(read)}, {"writes", per_second(written)}, {"lag", WaitingIn(after)}});
  if (after.positions.size() > 1 && most_written * 2 > written) {
    finding.Explain(Because::kUsual, {{"hot_partition", Name(hottest)},
                                      {"hot_percent", most_written * 100 / written}});
    finding.remedies = {{Remedy::kSpreadKeys}};
  }
  findings->push_back(std::move(finding));
}

}  // namespace quorate
