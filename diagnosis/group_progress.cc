#include "diagnosis/group_progress.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_format.h"
#include "admin/configs.h"
#include "admin/suggestion.h"
#include "metadata/config/config_text.h"
#include "metadata/config/group_config.h"

namespace quorate {
namespace {

using Weight = WhyFinding::Weight;

// How long a group is watched to see whether it gets on; twice as long if it seems not to, as many
// clients commit every five seconds.
constexpr int kWatchMs = 3000;

std::string Name(const PartitionName& name) {
  return absl::StrFormat("%s/%d", name.first, name.second);
}

std::string OwnerOf(const GroupView& view, const PartitionName& partition) {
  const GroupMemberView* const member = view.ReaderOf(partition);
  return member == nullptr ? "" : absl::StrFormat("%s at %s", member->client_id, member->host);
}

// A partition that waits, and did not get on while it was watched.
WhyFinding Stuck(const GroupView& view, const PartitionName& name, const GroupPlace& position) {
  WhyFinding finding;
  const std::string member = OwnerOf(view, name);
  if (position.committed < 0) {
    finding.kind = "group-commits-nothing";
    finding.what = absl::StrFormat("%s has committed nothing of %s, which has %d records%s",
                                   view.id, Name(name), position.lag(),
                                   member.empty() ? "" : "; it is " + member + "'s");
    finding.because = "it is still at its first records, or does not commit";
    finding.next =
        Suggestion("consume {topic} --partition {n} --from-beginning -n 1", name.first, name.second)
            .text();
  } else if (position.stable_end >= 0 && position.stable_end < position.end &&
             position.committed >= position.stable_end) {
    finding.kind = "group-open-transaction";
    finding.what = absl::StrFormat("%s waits at %d of %s, with %d records behind it", view.id,
                                   position.committed, Name(name), position.lag());
    finding.because = "a transaction is open there, and read_committed consumers wait for it";
    finding.next = "quorate transaction list";
  } else {
    finding.kind = "group-stands-still";
    finding.what = absl::StrFormat(
        "%s is stalled at %d of %s, with %d records to come%s", view.id, position.committed,
        Name(name), position.lag(),
        member.empty() ? "; no member has the partition" : "; it is " + member + "'s");
    finding.because = "it may fail with the same record again and again, or not commit";
    finding.next = Suggestion("consume {topic} --partition {n} --offset {n} -n 1", name.first,
                              name.second, position.committed)
                       .text();
  }
  return finding;
}

bool AwaitsTarget(const WatchedGroup& group) {
  const auto is_assigning = [](const GroupView& view) {
    return view.epochs && view.state == "Assigning";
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
             (group.span == 0 || PaceOf(group) != GroupPace::kGetsOn);
    };
    if (std::ranges::none_of(*groups, is_watched)) return;
    clients.Sleep(Millis(kWatchMs));
    for (WatchedGroup& group : *groups) {
      if (!is_watched(group)) continue;
      const auto view = ViewGroup(clients, group.before.id).IgnoreGaps("named by the first view");
      if (view.ok()) group.after = *view;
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
  bool is_stalled = false;
  int64_t read = 0;
  int64_t written = 0;
  int64_t most_written = 0;
  PartitionName hottest;
  std::set<std::string> busy;  // members that got on somewhere
  for (const auto& [name, position] : after.positions) {
    const auto was = before.positions.find(name);
    if (was == before.positions.end() || was->second.committed == position.committed) continue;
    busy.insert(OwnerOf(after, name));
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
    if (position.lag() > 0 && was->second.lag() > 0 && position.lost() == 0 &&
        position.committed == was->second.committed) {
      // Clients take what one partition gave them before they go on with the next.
      const bool gets_on = busy.contains(OwnerOf(after, name)) || !IsRead(after, name.first);
      is_stalled |= !gets_on;
      if (!gets_on && !group.ignored.contains(name) && !handed_over.contains(name))
        findings->push_back(Stuck(after, name, position));
    }
  }
  const auto per_second = [&group](int64_t records) { return records * 1000 / group.span; };
  const std::string state =
      absl::StrFormat("%s: %s, %d members", after.id, after.state, after.members.size());
  words->push_back(after.positions.empty()
                       ? state + ", and nothing committed"
                       : absl::StrFormat("%s, %s; reads %d records/s, %d/s are written", state,
                                         LagSummary(after), per_second(read), per_second(written)));
  if (is_stalled || !FallsBehind(read, written, WaitingIn(after), group.span)) return;
  WhyFinding finding;
  finding.weight = Weight::kNext;
  finding.kind = "group-falls-behind";
  finding.what =
      absl::StrFormat("%s falls behind: it reads %d records/s, %d/s are written, %d wait", after.id,
                      per_second(read), per_second(written), WaitingIn(after));
  const bool hot = after.positions.size() > 1 && most_written * 2 > written;
  if (hot) {
    finding.because = absl::StrFormat("%s gets %d%% of all records, and one member has it",
                                      Name(hottest), most_written * 100 / written);
    finding.next = "keys that spread the records";
  } else {
    finding.next = after.members.size() < after.positions.size()
                       ? "more members"
                       : "more partitions, and as many members";
  }
  findings->push_back(std::move(finding));
}

}  // namespace quorate
