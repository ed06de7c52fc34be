// quorate why group: nobody reads, somebody reads too slowly, or the same again and again.

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_format.h"
#include "admin/group_view.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "diagnosis/checks.h"
#include "diagnosis/deletion_findings.h"
#include "diagnosis/group_findings.h"
#include "history/past_answers.h"

namespace quorate {
namespace {

using Event = pb::GroupEvent;
using Weight = WhyFinding::Weight;

// How long a group is watched to see whether it gets on; twice as long if it seems not to, as many
// clients commit every five seconds.
constexpr int kWatchMs = 3000;
constexpr size_t kMaxExaminedGroups = 200;
constexpr size_t kMostWatched = 20;  // of all groups

// Of one group, or of all; in order of time.
std::vector<pb::NodeEvent> ReadEvents(BrokerClients& clients, const std::string& group,
                                      std::vector<std::string>* missing) {
  std::vector<pb::NodeEvent> events;
  for (RememberedEvent& one : GroupEvents(clients, group, missing)) {
    events.push_back(std::move(one.event));
  }
  return events;
}

// Records that a group can still read; what was deleted before it did waits no more.
int64_t WaitingIn(const GroupPlace& position) {
  return std::max<int64_t>(position.lag() - position.lost(), 0);
}
int64_t WaitingIn(const GroupView& view) {
  int64_t sum = 0;
  for (const auto& [name, position] : view.positions) sum += WaitingIn(position);
  return sum;
}

// How the last member went.
void ExplainEmpty(const std::vector<pb::NodeEvent>& events, WhyFinding* finding) {
  for (auto it = events.rbegin(); it != events.rend(); ++it) {
    const Event& event = it->group();
    if (event.kind() == Event::REBALANCED || event.kind() == Event::JOINED) continue;
    finding->since = it->time_ms();
    finding->because = absl::StrFormat("%s %s", MemberOf(event), ReasonOf(event.kind()).what);
    return;
  }
}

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
    finding.next = absl::StrFormat("quorate consume %s --partition %d --from-beginning -n 1",
                                   name.first, name.second);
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
    finding.next = absl::StrFormat("quorate consume %s --partition %d --offset %d -n 1", name.first,
                                   name.second, position.committed);
  }
  return finding;
}

// A group at two moments.
struct WatchedGroup {
  GroupView before;
  GroupView after = before;
  WallMillis span = 0;  // between the two
};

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

// Whether the group's members come and go, so that only watching it tells whether it gets on.
bool MayBeInVain(const Clock& clock, const std::string& group,
                 const std::vector<pb::NodeEvent>& events) {
  const auto restless = RestlessGroup(group, events, clock.WallNow(), GroupPace::kStandsStill);
  return restless && restless->weight == Weight::kNow;
}

// Whether some member reads the topic: else the group only was there once.
bool IsRead(const GroupView& view, const std::string& topic) {
  return std::ranges::any_of(view.members, [&topic](const auto& member) {
    return std::ranges::any_of(member.partitions,
                               [&topic](const PartitionName& name) { return name.first == topic; });
  });
}

// What was written while a topic was deleted is in another one since it came back, by its name.
void AddMeanwhile(const GroupView& view, WhyFindings* findings) {
  std::map<std::string, int64_t> unread;  // by topic
  for (const auto& [name, position] : view.positions) {
    const bool is_meanwhile = name.first.find("-meanwhile") != std::string::npos;
    if (is_meanwhile && !IsRead(view, name.first)) unread[name.first] += WaitingIn(position);
  }
  for (const auto& [topic, records] : unread) {
    if (records == 0) continue;
    WhyFinding finding;
    finding.weight = Weight::kWas;
    finding.kind = "group-left-meanwhile";
    finding.what = absl::StrFormat(
        "%d records that were written meanwhile were not read by %s: they are in %s", records,
        view.id, topic);
    finding.because = "an earlier topic of the name came back, and the group reads that one";
    finding.next = "quorate consume " + ShellWord(topic) + " --from-beginning";
    findings->push_back(std::move(finding));
  }
}

void CompareProgress(const WatchedGroup& group, WhyFindings* findings,
                     std::vector<std::string>* words) {
  const GroupView& before = group.before;
  const GroupView& after = group.after;
  const size_t already = findings->size();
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
      if (!gets_on) findings->push_back(Stuck(after, name, position));
    }
  }
  const auto per_second = [&group](int64_t records) { return records * 1000 / group.span; };
  const std::string state =
      absl::StrFormat("%s: %s, %d members", after.id, after.state, after.members.size());
  words->push_back(after.positions.empty()
                       ? state + ", and nothing committed"
                       : absl::StrFormat("%s, lag %d; reads %d records/s, %d/s are written", state,
                                         after.lag(), per_second(read), per_second(written)));
  if (findings->size() > already || !FallsBehind(read, written, WaitingIn(after), group.span))
    return;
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

// Of a group that somebody asks about: that it has no members just now makes it no better.
void AddLost(const GroupView& view, WhyFindings* findings) {
  for (WhyFinding& lost : DeletedUnread(view, "")) {
    lost.weight = Weight::kNow;
    findings->push_back(std::move(lost));
  }
}

// After records were lost, their offsets are used again. `topic`: "" for all.
void AddOffsetsBeyondEnd(const GroupView& view, const std::string& topic, WhyFindings* findings) {
  for (const auto& [name, place] : view.positions) {
    if (place.end < 0 || place.committed <= place.end || (!topic.empty() && name.first != topic))
      continue;
    findings->push_back(
        {.weight = Weight::kNext,
         .kind = "group-beyond-end",
         .what = absl::StrFormat("group %s has committed offset %d of %s/%d, which ends at %d: it "
                                 "may skip the records that are written up to there",
                                 view.id, place.committed, name.first, name.second, place.end),
         .because = "an unclean election, a rescue or a restore can take records away, and their "
                    "offsets are used again",
         .next = absl::StrFormat("quorate group reset %s --topic %s:%d --to-earliest --yes   # "
                                 "with its consumers stopped; it reads the partition again",
                                 ShellWord(view.id), name.first, name.second)});
  }
}

WhyFinding Unread(const GroupView& view, const std::vector<pb::NodeEvent>& events) {
  WhyFinding finding;
  finding.kind = "group-without-members";
  finding.what =
      absl::StrFormat("group %s has no members, and %d records wait", view.id, WaitingIn(view));
  ExplainEmpty(events, &finding);
  finding.next = "start its consumers, unless the group is no longer needed";
  return finding;
}

void AddRestless(const Clock& clock, const std::string& group,
                 const std::vector<pb::NodeEvent>& events, GroupPace pace, WhyFindings* findings) {
  if (auto restless = RestlessGroup(group, events, clock.WallNow(), pace)) {
    findings->push_back(*std::move(restless));
  }
}

// A group whose last member went lately, and had committed nothing: it may have been too slow.
void AddGoneInVain(const Clock& clock, const GroupView& view,
                   const std::vector<pb::NodeEvent>& events, WhyFindings* findings) {
  WhyFinding finding;
  ExplainEmpty(events, &finding);
  if (finding.since < clock.WallNow() - kRestlessMs) return;
  finding.weight = Weight::kWas;  // there may have been nothing to read
  finding.kind = "group-committed-nothing";
  finding.what =
      absl::StrFormat("group %s has no members, and those it had committed nothing", view.id);
  finding.next =
      "start its consumers; if they run: smaller max.poll.records, or a longer "
      "max.poll.interval.ms";
  findings->push_back(std::move(finding));
}

// A group in which nobody reads, as its members have to come together first.
void AddWaiting(const WatchedGroup& group, WhyFindings* findings) {
  constexpr char kWaits[] = "PreparingRebalance";
  if (group.before.state != kWaits || group.after.state != kWaits) return;
  if (PaceOf(group) == GroupPace::kGetsOn) return;
  WhyFinding finding;
  finding.kind = "group-waits-for-members";
  finding.what = absl::StrFormat("group %s is not consuming: it waits for its members to come back",
                                 group.after.id);
  finding.because =
      "it was so for all the time that it was watched, " + SpanText(group.span) +
      "; members rejoin with their next poll(), or are removed after max.poll.interval.ms";
  finding.next = ReasonOf(Event::NOT_BACK).help;
  findings->push_back(std::move(finding));
}

}  // namespace

CheckResults CheckGroups(BrokerClients& clients,
                         absl::FunctionRef<bool(const std::string& group)> may_describe) {
  CheckResults out;
  const GroupList list = ListGroups(clients).Take(&out.missing);
  WhyFindings& findings = out.findings;
  std::vector<WatchedGroup> watched;
  std::map<std::string, std::vector<pb::NodeEvent>> events;  // by group
  for (pb::NodeEvent& event : ReadEvents(clients, "", &out.missing)) {
    const std::string group = event.group().group();
    events[group].push_back(std::move(event));
  }
  for (const GroupLine& line : list.groups) {
    const std::string& group = line.id;
    const bool is_hidden = !may_describe(group);
    out.hidden_groups += is_hidden;
    const std::vector<pb::NodeEvent>& own = events[group];
    const bool is_watched =
        !is_hidden && MayBeInVain(clients.clock(), group, own) && watched.size() < kMostWatched;
    if (!is_watched) AddRestless(clients.clock(), group, own, GroupPace::kUnknown, &findings);
    if (is_hidden || (out.groups >= kMaxExaminedGroups && !is_watched)) continue;
    ++out.groups;
    const auto view = ViewGroup(clients, group).Take(&out.missing);
    if (view.ok() && is_watched) watched.push_back({*view});
    if (view.ok()) AddOffsetsBeyondEnd(*view, "", &findings);
    if (!view.ok() || view->lag() == 0) continue;
    AddFindings(DeletedUnread(*view, ""), &findings);
    if (line.state != "Empty" || WaitingIn(*view) == 0) continue;
    findings.push_back(Unread(*view, own));
    findings.back().weight = Weight::kWas;  // it may have served its time
  }
  Watch(clients, &watched);
  for (const WatchedGroup& group : watched) {
    AddRestless(clients.clock(), group.before.id, events[group.before.id], PaceOf(group),
                &findings);
  }
  return out;
}

WhyFindings WhyReaders(BrokerClients& clients, const std::string& topic,
                       std::vector<std::string>* missing) {
  WhyFindings findings;
  for (const GroupView& view : ViewGroups(clients, kMaxExaminedGroups).Take(missing)) {
    AddFindings(DeletedUnread(view, topic), &findings);
    AddOffsetsBeyondEnd(view, topic, &findings);
  }
  return findings;
}

absl::StatusOr<WhyFindings> WhyGroup(BrokerClients& clients, const std::string& group,
                                     std::vector<std::string>* words,
                                     std::vector<std::string>* missing) {
  const absl::StatusOr<GroupView> found = ViewGroup(clients, group).Take(missing);
  if (absl::IsNotFound(found.status())) return NotThere("group", group, GroupNames(clients));
  Q_RETURN_IF_ERROR(found.status());
  std::vector<pb::NodeEvent> events = ReadEvents(clients, group, missing);
  std::vector<WatchedGroup> watched = {{*found}};
  if (!found->members.empty() || MayBeInVain(clients.clock(), group, events)) {
    Watch(clients, &watched);
    std::vector<std::string> said_already;
    events = ReadEvents(clients, group, &said_already);
  }
  const GroupView& now = watched[0].after;
  WhyFindings findings;
  AddRestless(clients.clock(), group, events,
              watched[0].span > 0 ? PaceOf(watched[0]) : GroupPace::kUnknown, &findings);
  const bool in_vain = !findings.empty() && findings[0].weight == Weight::kNow;
  if (now.members.empty()) {
    WhyFinding unread = Unread(now, events);
    words->push_back(absl::StrFormat(
        "%s: no members; %s", group,
        now.positions.empty() ? "it has committed nothing" : absl::StrFormat("lag %d", now.lag())));
    if (!unread.because.empty()) {
      words->push_back(absl::StrFormat("the last one went %s ago: %s",
                                       SpanText(clients.clock().WallNow() - unread.since),
                                       unread.because));
    }
    if (WaitingIn(now) > 0 && !in_vain) findings.push_back(std::move(unread));
    if (now.positions.empty() && !in_vain) AddGoneInVain(clients.clock(), now, events, &findings);
  } else {
    WhyFindings slow;
    CompareProgress(watched[0], &slow, words);
    // Whose members come and go does not get on anywhere.
    if (!in_vain) findings.insert(findings.end(), slow.begin(), slow.end());
    if (findings.empty()) AddWaiting(watched[0], &findings);
  }
  if (!now.members.empty()) AddMeanwhile(now, &findings);
  AddLost(now, &findings);
  AddOffsetsBeyondEnd(now, "", &findings);
  return findings;
}

}  // namespace quorate
