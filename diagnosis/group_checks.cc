// quorate why group: nobody reads, somebody reads too slowly, or the same again and again.

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_format.h"
#include "admin/group_view.h"
#include "admin/suggestion.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "diagnosis/checks.h"
#include "diagnosis/deletion_findings.h"
#include "diagnosis/group_findings.h"
#include "diagnosis/group_progress.h"
#include "diagnosis/offset_changes.h"
#include "diagnosis/quota_checks.h"
#include "diagnosis/reconciliation_findings.h"
#include "diagnosis/stall_probes.h"
#include "diagnosis/transaction_checks.h"
#include "history/past_answers.h"

namespace quorate {
namespace {

using Event = pb::GroupEvent;
using Weight = WhyFinding::Weight;

// Of one group, or of all; in order of time.
std::vector<pb::NodeEvent> ReadEvents(BrokerClients& clients, const std::string& group,
                                      std::vector<std::string>* missing) {
  std::vector<pb::NodeEvent> events;
  for (RememberedEvent& one : GroupEvents(clients, group, missing)) {
    events.push_back(std::move(one.event));
  }
  return events;
}

// How the last member went.
void ExplainEmpty(const std::vector<pb::NodeEvent>& events, WhyFinding* finding) {
  for (auto it = events.rbegin(); it != events.rend(); ++it) {
    const Event& event = it->group();
    if (event.kind() == Event::REBALANCED || event.kind() == Event::JOINED) continue;
    finding->since = it->time_ms();
    finding->Explain(Because::kMemberEvent,
                     {{"member_name", MemberOf(event)}, {"event", ReasonOf(event.kind()).what}});
    return;
  }
}

// Whether the group's members come and go, so that only watching it tells whether it gets on.
bool MayBeInVain(const Clock& clock, const std::string& group,
                 const std::vector<pb::NodeEvent>& events) {
  const auto restless = RestlessGroup(group, events, clock.WallNow(), GroupPace::kStandsStill);
  return restless && restless->weight == Weight::kNow;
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
    findings->push_back({Problem::kGroupMissedRestored,
                         {.topics = {topic}, .group = view.id},
                         {{"records", records}}});
  }
}

// Of a group that somebody asks about: that it has no members just now makes it no better.
void AddLost(const GroupView& view, WhyFindings* findings) {
  for (WhyFinding& lost : DeletedUnread(view, "")) {
    lost.weight = Weight::kNow;
    findings->push_back(std::move(lost));
  }
}

// After records were lost, their offsets are used again.
void AddOffsetsBeyondEnd(const GroupView& view, WhyFindings* findings) {
  for (const auto& [name, place] : view.positions) {
    if (place.end < 0 || place.committed <= place.end) continue;
    findings->push_back({Problem::kGroupBeyondEnd,
                         {.partitions = {name}, .group = view.id},
                         {{"offset", place.committed}, {"log_end", place.end}}});
  }
}

WhyFinding Unread(const GroupView& view, const std::vector<pb::NodeEvent>& events) {
  WhyFinding finding(Problem::kGroupEmpty, {.group = view.id}, {{"lag", WaitingIn(view)}});
  ExplainEmpty(events, &finding);
  return finding;
}

void AddRestless(const Clock& clock, const std::string& group, bool is_classic,
                 const std::vector<pb::NodeEvent>& events, GroupPace pace, WhyFindings* findings) {
  if (!is_classic && AreRoutineRebalances(events, clock.WallNow(), pace)) return;
  if (auto restless = RestlessGroup(group, events, clock.WallNow(), pace)) {
    findings->push_back(*std::move(restless));
  }
}

// A rebalance pauses no member of a share group.
void AddUnwatched(const Clock& clock, const GroupLine& group,
                  const std::vector<pb::NodeEvent>& events, WhyFindings* findings) {
  if (group.type == "Share") return;
  const bool is_classic = group.type != "Consumer" && group.type != "Streams";
  AddRestless(clock, group.id, is_classic, events, GroupPace::kUnknown, findings);
}

// A group whose last member went lately, and had committed nothing: it may have been too slow.
void AddGoneInVain(const Clock& clock, const GroupView& view,
                   const std::vector<pb::NodeEvent>& events, WhyFindings* findings) {
  WhyFinding finding(Problem::kGroupNeverCommitted, {.group = view.id});
  ExplainEmpty(events, &finding);
  if (finding.since >= clock.WallNow() - kRestlessMs) findings->push_back(std::move(finding));
}

// A group in which nobody reads, as its members have to come together first.
void AddWaiting(const WatchedGroup& group, WhyFindings* findings) {
  constexpr char kWaits[] = "PreparingRebalance";
  if (group.before.state != kWaits || group.after.state != kWaits) return;
  if (PaceOf(group) == GroupPace::kGetsOn) return;
  findings->push_back(
      {Problem::kGroupAwaitsMembers, {.group = group.after.id}, {{"watched_ms", group.span}}});
}

// Kafka Streams commits every 30 s by default, which is longer than a group is watched.
bool AssumesFrequentCommits(const WhyFinding& finding) {
  return finding.problem == Problem::kGroupStalled ||
         finding.problem == Problem::kGroupCommitsNothing ||
         finding.problem == Problem::kGroupFallsBehind;
}

GroupPace KnownPaceOf(const WatchedGroup& group) {
  const GroupPace pace = group.span > 0 ? PaceOf(group) : GroupPace::kUnknown;
  return group.after.is_streams() && pace == GroupPace::kStandsStill ? GroupPace::kUnknown : pace;
}

// Share groups are not watched: their leaders report the records that hold them up.
void AddDeliveries(BrokerClients& clients, const std::vector<GroupView>& groups,
                   WhyFindings* findings, Gaps* gaps) {
  if (groups.empty()) return;
  if (std::ranges::any_of(groups, [](const GroupView& one) { return !one.members.empty(); }))
    AddFindings(WhyShareGroupsCannotBegin(clients, gaps), findings);
  std::vector<pb::NodeEvent> events;
  for (RememberedEvent& one : DeliveryEvents(clients, groups.size() == 1 ? groups[0].id : "", gaps))
    events.push_back(std::move(one.event));
  for (const GroupView& group : groups)
    AddFindings(DeliveryFindings(group, events, clients.clock().WallNow()), findings);
}

// Why a watched group does not progress. Returns whether rebalances are the cause.
bool AddProgress(BrokerClients& clients, const WatchedGroup& group,
                 const std::vector<pb::NodeEvent>& events, WhyFindings* all,
                 std::vector<std::string>* words, Gaps* gaps) {
  if (group.after.is_share()) {
    if (group.span > 0) AddFindings(StallsAtTransactions(group), all);
    return false;
  }
  if (auto not_ready = NotReadyFinding(group.after)) {
    all->push_back(*std::move(not_ready));
    return false;
  }
  AddFindings(FindSlowRevocations(clients, group.after).Take(gaps), all);
  if (auto overdue = OverdueAssignment(group)) all->push_back(*std::move(overdue));
  WhyFindings findings;
  AddRestless(clients.clock(), group.after.id, !group.after.epochs, events, KnownPaceOf(group),
              &findings);
  const bool in_vain = !findings.empty() && findings[0].weight == Weight::kNow;
  if (!group.after.members.empty()) {
    WhyFindings slow;
    CompareProgress(group, &slow, words);
    if (group.after.is_streams() && std::erase_if(slow, AssumesFrequentCommits) > 0) {
      words->emplace_back(
          "it committed little or nothing while it was watched; Kafka Streams commits every "
          "commit.interval.ms, by default 30 s");
    }
    if (!in_vain) AddFindings(std::move(slow), &findings);
    if (findings.empty()) AddWaiting(group, &findings);
  }
  AddFindings(std::move(findings), all);
  return in_vain;
}

void NameTrims(BrokerClients& clients, WhyFindings* findings, Gaps* gaps) {
  std::set<std::string> topics;
  for (const WhyFinding& finding : *findings) {
    if (MayBeDueToRetention(finding)) topics.insert(finding.scope.AllTopics().front());
  }
  for (const std::string& topic : topics)
    ExplainTrims(ReadOffsetChanges(clients, "", topic).Take(gaps), findings);
}

// Whether only watching the group tells if it progresses.
bool NeedsWatching(const Clock& clock, const WatchedGroup& group,
                   const std::vector<pb::NodeEvent>& events) {
  const GroupView& view = group.before;
  if (view.is_share()) return false;
  const bool has_lag = std::ranges::any_of(view.positions, [&](const auto& one) {
    return WaitingIn(one.second) > 0 && !group.ignored.contains(one.first);
  });
  return (!view.members.empty() && (has_lag || view.state != "Stable")) ||
         MayBeInVain(clock, view.id, events);
}

// What CheckGroups finds in the partitions of `groups` that are not ignored.
WhyFindings CheckSelected(BrokerClients& clients, std::vector<WatchedGroup> groups, Gaps* gaps) {
  WhyFindings findings;
  if (groups.empty()) return findings;
  for (const WatchedGroup& group : groups) {
    GroupView selected = group.before;
    for (const PartitionName& name : group.ignored) selected.positions.erase(name);
    AddFindings(DeletedUnread(selected, ""), &findings);
    AddOffsetsBeyondEnd(selected, &findings);
    AddLeaderless(clients, group, &findings);
  }
  std::map<std::string, std::vector<pb::NodeEvent>> events;  // by group
  for (const pb::NodeEvent& one : ReadEvents(clients, "", gaps))
    events[one.group().group()].push_back(one);
  std::erase_if(groups, [&](const WatchedGroup& group) {
    return !NeedsWatching(clients.clock(), group, events[group.before.id]);
  });
  Watch(clients, &groups);
  std::vector<std::string> unused;
  for (const WatchedGroup& group : groups)
    AddProgress(clients, group, events[group.before.id], &findings, &unused, gaps);
  NameTrims(clients, &findings, gaps);
  AddOpenTransactions(clients, /*all_long_ones=*/false, &findings, gaps);
  return findings;
}

// A group whose members fail before they commit expires with the last one, and is not listed.
void AddExpired(const Clock& clock, const GroupList& list,
                const std::map<std::string, std::vector<pb::NodeEvent>>& events,
                WhyFindings* findings) {
  for (const auto& [group, own] : events) {
    if (list.status.ok() && !std::ranges::binary_search(list.groups, group, {}, &GroupLine::id))
      AddRestless(clock, group, /*is_classic=*/false, own, GroupPace::kUnknown, findings);
  }
}

void AddThrottledMembers(BrokerClients& clients, const GroupView& group,
                         std::vector<std::string>* words) {
  std::set<std::string> ids;
  for (const GroupMemberView& member : group.members) ids.insert(member.client_id);
  if (ids.empty()) return;
  for (std::string& note : QuotaNotes(clients, ids, /*only_throttled=*/true)
                               .IgnoreGaps("a group's owner may lack the ACL for quotas"))
    words->push_back(std::move(note));
}

}  // namespace

CheckResults CheckGroups(BrokerClients& clients,
                         absl::FunctionRef<bool(const std::string& group)> may_describe,
                         GroupScan scan) {
  const size_t max_groups = scan == GroupScan::kQuick ? 200 : kMaxExaminedGroups;
  CheckResults out;
  const GroupList list = ListGroups(clients).Take(&out.missing);
  WhyFindings& findings = out.findings;
  std::vector<WatchedGroup> watched;
  std::vector<GroupView> shares;
  std::map<std::string, std::vector<pb::NodeEvent>> events;  // by group
  const std::vector<RememberedEvent> remembered = GroupEvents(clients, "", &out.missing);
  for (const RememberedEvent& one : remembered)
    events[one.event.group().group()].push_back(one.event);
  for (const GroupLine& line : list.groups) {
    const std::string& group = line.id;
    const bool is_hidden = !may_describe(group);
    out.hidden_groups += is_hidden;
    const std::vector<pb::NodeEvent>& own = events[group];
    if (is_hidden || out.groups >= max_groups) {
      AddUnwatched(clients.clock(), line, own, &findings);
      if (!is_hidden)
        AddGaps({absl::StrFormat("the lag of groups after the first %d", max_groups)},
                &out.missing);
      continue;
    }
    ++out.groups;
    auto view = ViewGroup(clients, group).Take(&out.missing);
    if (view.ok()) AddUnassigned(clients, &*view);
    if (!view.ok() && !absl::IsNotFound(view.status()))
      out.missing.push_back(absl::StrFormat("group %s: %s", group, view.status().message()));
    const bool reports_at_once = scan == GroupScan::kQuick && view.ok() && !view->members.empty() &&
                                 !DeletedUnread(*view, "").empty();
    if (view.ok() && !reports_at_once &&
        (NeedsWatching(clients.clock(), {*view}, own) || SharesUpToTransaction(clients, *view))) {
      watched.push_back({*view});
    } else {
      AddUnwatched(clients.clock(), line, own, &findings);
    }
    if (view.ok() && view->is_share()) shares.push_back(*view);
    if (view.ok()) AddOffsetsBeyondEnd(*view, &findings);
    if (view.ok()) AddLeaderless(clients, {*view}, &findings);
    if (!view.ok() || view->lag() == 0) continue;
    AddFindings(DeletedUnread(*view, ""), &findings);
    if (line.state != "Empty" || WaitingIn(*view) == 0) continue;
    findings.push_back(Unread(*view, own));
    findings.back().weight = Weight::kWas;  // it may have served its time
  }
  // Watching the other groups would delay the report that consumers are losing records.
  const auto is_losing = [](const WhyFinding& one) {
    return MayBeDueToRetention(one) && one.weight == Weight::kNow;
  };
  if (scan == GroupScan::kQuick && !watched.empty() && std::ranges::any_of(findings, is_losing)) {
    out.missing.emplace_back("the progress of other groups, while one is losing records");
    for (const WatchedGroup& one : watched)
      AddRestless(clients.clock(), one.before.id, !one.before.epochs, events[one.before.id],
                  GroupPace::kUnknown, &findings);
    watched.clear();
  }
  Watch(clients, &watched);
  std::vector<std::string> unused;
  for (const WatchedGroup& group : watched)
    AddProgress(clients, group, events[group.before.id], &findings, &unused, &out.missing);
  AddDeliveries(clients, shares, &findings, &out.missing);
  AddExpired(clients.clock(), list, events, &findings);
  AddFindings(RemovedMembers(remembered, ClientTrouble::kStillMs), &findings);
  NameTrims(clients, &findings, &out.missing);
  AddOpenTransactions(clients, scan == GroupScan::kFull, &findings, &out.missing);
  return out;
}

WhyFindings WhyReaders(BrokerClients& clients, const std::string& subject,
                       std::vector<std::string>* missing) {
  std::vector<WatchedGroup> groups;
  for (GroupView& view : ViewGroups(clients, kMaxExaminedGroups).Take(missing)) {
    if (IsRead(view, subject.substr(0, subject.find('/')))) AddUnassigned(clients, &view);
    WatchedGroup group = {view};
    for (const auto& [name, position] : view.positions) {
      if (subject != name.first && subject != absl::StrFormat("%s/%d", name.first, name.second))
        group.ignored.insert(name);
    }
    if (group.ignored.size() < view.positions.size()) groups.push_back(std::move(group));
  }
  return CheckSelected(clients, std::move(groups), missing);
}

WhyFindings WhyMember(BrokerClients& clients, const std::string& client, Gaps* gaps) {
  const auto is_client = [&](const GroupMemberView& member) {
    return member.client_id == client || member.host == client;
  };
  std::vector<WatchedGroup> groups;
  for (const GroupView& view : ViewGroups(clients, kMaxExaminedGroups).Take(gaps)) {
    if (std::ranges::none_of(view.members, is_client)) continue;
    groups.push_back({view});
    for (const auto& [name, position] : view.positions) {
      const GroupMemberView* const owner = view.ReaderOf(name);
      if (owner == nullptr || !is_client(*owner)) groups.back().ignored.insert(name);
    }
  }
  return CheckSelected(clients, std::move(groups), gaps);
}

absl::StatusOr<WhyFindings> WhyGroup(BrokerClients& clients, const std::string& group,
                                     std::vector<std::string>* words,
                                     std::vector<std::string>* missing) {
  absl::StatusOr<GroupView> found = ViewGroup(clients, group).Take(missing);
  if (found.ok()) AddUnassigned(clients, &*found);
  Gaps named_below;
  WhyFindings findings = RejectedMembers(clients, group, &named_below);
  if (absl::IsNotFound(found.status())) {
    if (!findings.empty()) return findings;
    const auto notes = OffsetChangeNotes(ReadOffsetChanges(clients, group, "").Take(missing));
    if (notes.empty()) return NotThere("group", group, GroupNames(clients));
    return absl::NotFoundError(std::string(found.status().message()) + "; " + notes[0]);
  }
  Q_RETURN_IF_ERROR(found.status());
  std::vector<pb::NodeEvent> events = ReadEvents(clients, group, missing);
  std::vector<WatchedGroup> watched = {{*found}};
  if (found->is_share()) {
    AddDeliveries(clients, {*found}, &findings, &named_below);
    if (SharesUpToTransaction(clients, *found)) Watch(clients, &watched);
    if (!found->members.empty()) {
      words->push_back(absl::StrFormat("%s: %s, %s, %s", group, found->state,
                                       Counted(std::ssize(found->members), "member"),
                                       LagSummary(*found)));
    }
  } else if (!found->members.empty() || MayBeInVain(clients.clock(), group, events) ||
             (Unread(*found, events).since == 0 && WaitingIn(*found) > 0)) {
    Watch(clients, &watched);
    std::vector<std::string> said_already;
    events = ReadEvents(clients, group, &said_already);
  }
  const GroupView& now = watched[0].after;
  if (now.epochs)
    AddFindings(RemovedMembers(GroupEvents(clients, group, &named_below), ClientTrouble::kStillMs),
                &findings);
  const bool in_vain = AddProgress(clients, watched[0], events, &findings, words, missing);
  if (now.members.empty()) {
    WhyFinding unread = Unread(now, events);
    words->push_back(
        absl::StrFormat("%s: no members; %s", group,
                        now.positions.empty() ? "it has committed nothing" : LagSummary(now)));
    if (unread.since != 0) {
      words->push_back(absl::StrFormat("it lost its last member %s ago: %s",
                                       SpanText(clients.clock().WallNow() - unread.since),
                                       BecauseText(unread)));
    }
    // Flink and Spark assign partitions themselves, and only commit under the group's ID.
    const bool commits = unread.since == 0 && PaceOf(watched[0]) == GroupPace::kGetsOn;
    if (commits)
      words->emplace_back("its offsets advance: its consumers assign their own partitions");
    if (WaitingIn(now) > 0 && !in_vain && !commits) findings.push_back(std::move(unread));
    if (now.positions.empty() && !in_vain && now.kind == GroupView::Kind::kConsumers)
      AddGoneInVain(clients.clock(), now, events, &findings);
  }
  if (!now.members.empty()) AddMeanwhile(now, &findings);
  for (std::string& note : AwayMemberNotes(now)) words->push_back(std::move(note));
  AddThrottledMembers(clients, now, words);
  AddFindings(FindEmptySubscriptions(clients, now).Take(missing), &findings);
  AddLost(now, &findings);
  AddOffsetsBeyondEnd(now, &findings);
  AddLeaderless(clients, watched[0], &findings);
  NameTrims(clients, &findings, missing);
  AddOpenTransactions(clients, /*all_long_ones=*/false, &findings, missing);
  for (std::string& note : OffsetChangeNotes(ReadOffsetChanges(clients, group, "").Take(missing)))
    words->push_back(std::move(note));
  return findings;
}

}  // namespace quorate
