#include "diagnosis/group_progress.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_format.h"
#include "admin/suggestion.h"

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
  if (lag == waiting) return absl::StrFormat("lag %d", lag);
  return absl::StrFormat("lag %d (%d waiting, %d deleted unread)", lag, waiting, lag - waiting);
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
  const bool has_read_all = group.after.state == "Stable" && WaitingIn(group.after) == 0;
  return has_read_all ? GroupPace::kGetsOn : GroupPace::kStandsStill;
}

void Watch(BrokerClients& clients, std::vector<WatchedGroup>* groups) {
  const WallMillis begin = clients.clock().WallNow();
  const auto is_watched = [](const WatchedGroup& group) {
    return group.span == 0 || PaceOf(group) != GroupPace::kGetsOn;
  };
  for (int round = 0; round < 2; ++round) {
    if (std::ranges::none_of(*groups, is_watched)) return;
    clients.Sleep(Millis(kWatchMs));
    for (WatchedGroup& group : *groups) {
      if (!is_watched(group)) continue;
      if (auto view = ViewGroup(clients, group.before.id).IgnoreGaps("named by the first view");
          view.ok())
        group.after = *std::move(view);
      group.span = std::max<WallMillis>(clients.clock().WallNow() - begin, 1);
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
      if (!gets_on && !group.ignored.contains(name))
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
