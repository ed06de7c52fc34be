#include "diagnosis/group_progress.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "diagnosis/finding/links.h"
#include "diagnosis/stall_probes.h"
#include "diagnosis/stall_verdict.h"

namespace quorate {
namespace {

bool IsAtOpenTransaction(const GroupPlace& position) {
  return position.stable_end >= 0 && position.stable_end < position.end &&
         std::max(position.committed, position.begin) >= position.stable_end;
}

Problem ProblemOfStanding(const WatchedGroup& group, const PartitionName& name) {
  const GroupPlace& position = group.after.positions.at(name);
  if (group.after.ReaderOf(name) == nullptr) return Problem::kGroupUnassigned;
  if (group.pending.contains(name)) return Problem::kGroupAwaitsOffsets;
  if (group.reads_committed && IsAtOpenTransaction(position))
    return Problem::kGroupAwaitsTransaction;
  if (group.after.is_share()) return Problem::kShareStalled;
  return position.committed >= 0 ? Problem::kGroupStalled : Problem::kGroupCommitsNothing;
}

// The first partition of a finding is its example.
WhyFinding NewStall(const WatchedGroup& group, const PartitionName& name, Problem problem,
                    const StallVerdict& verdict) {
  const GroupPlace& position = group.after.positions.at(name);
  WhyFinding finding(problem, {.group = group.after.id},
                     {{"offset", problem == Problem::kGroupAwaitsTransaction ? position.stable_end
                                                                             : position.committed},
                      {"watched_ms", group.span}});
  if (problem == Problem::kGroupAwaitsOffsets)
    finding.evidence["offsets_partition"] = group.offsets_partition;
  if (AwaitedPartitions(finding) || problem == Problem::kGroupUnassigned) return finding;
  finding.evidence["waiting_ms"] = verdict.waiting;
  finding.evidence["watch_s"] = WatchSecondsFor(verdict.rhythm.limit());
  if (verdict.rhythm.is_known())
    finding.evidence["usual_ms"] = std::max<WallMillis>(verdict.rhythm.usual + 500, 1000);
  if (verdict.repeats > 0) finding.evidence["repeats"] = verdict.repeats;
  if (verdict.is_owner_busy) finding.evidence["is_busy_elsewhere"] = true;
  return finding;
}

// The partitions of a consumer-type group that pause because they change their owner.
std::set<PartitionName> HandedOver(const WatchedGroup& group) {
  std::set<PartitionName> names;
  if (group.after.is_share()) return names;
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

// The records between the two views.
struct WatchedTraffic {
  int64_t read = 0;
  int64_t written = 0;
  int64_t most_written = 0;
  PartitionName hottest;
};

WatchedTraffic TrafficOf(const WatchedGroup& group) {
  WatchedTraffic traffic;
  for (const auto& [name, position] : group.after.positions) {
    const auto was = group.before.positions.find(name);
    if (was == group.before.positions.end() || was->second.end < 0) continue;
    const int64_t here = std::max<int64_t>(position.end - was->second.end, 0);
    if (was->second.committed >= 0)
      traffic.read += std::max<int64_t>(position.committed - was->second.committed, 0);
    traffic.written += here;
    if (here > traffic.most_written)
      std::tie(traffic.most_written, traffic.hottest) = std::pair(here, name);
  }
  return traffic;
}

// By the records' timestamps.
int64_t WrittenSince(BrokerClients& clients, const GroupView& view, WallMillis time) {
  std::vector<PartitionName> names;
  names.reserve(view.positions.size());
  for (const auto& [name, position] : view.positions) names.push_back(name);
  const auto firsts = OffsetsSince(clients, names, time).IgnoreGaps("named by the first view");
  int64_t written = 0;
  if (!firsts.ok()) return written;
  for (const auto& [name, first] : *firsts) {
    if (first >= 0) written += std::max<int64_t>(view.positions.at(name).end - first, 0);
  }
  return written;
}

WhyFinding FallingBehind(const GroupView& view, const WatchedTraffic& traffic, Facts evidence) {
  WhyFinding finding(Problem::kGroupFallsBehind, {.group = view.id}, std::move(evidence));
  for (const GroupMemberView& member : view.members)
    finding.scope.clients.insert({member.client_id, member.host});
  const bool has_room = view.is_share() || view.members.size() < view.positions.size();
  finding.remedies = {{has_room ? Remedy::kAddMembers : Remedy::kAddPartitions}};
  // With two partitions, one always has half of the records.
  const auto partitions = std::ssize(view.positions);
  if (!view.is_share() && partitions > 1 && traffic.most_written * 2 > traffic.written &&
      traffic.most_written * partitions * 2 > traffic.written * 3) {
    finding.Explain(
        Because::kUsual,
        {{"hot_partition", absl::StrFormat("%s/%d", traffic.hottest.first, traffic.hottest.second)},
         {"hot_percent", traffic.most_written * 100 / traffic.written}});
    finding.remedies = {{Remedy::kSpreadKeys}};
  }
  return finding;
}

}  // namespace

WhyFindings StallFindings(const WatchedGroup& group) {
  const std::set<PartitionName> handed_over = HandedOver(group);
  std::map<PartitionName, StallVerdict> verdicts = JudgeStalls(group);
  std::map<std::pair<Problem, bool>, WhyFinding> stalls;  // and whether it is unproven
  for (const PartitionName& name : StandingPartitions(group)) {
    if (group.ignored.contains(name) || handed_over.contains(name)) continue;
    const Problem problem = ProblemOfStanding(group, name);
    const StallVerdict& verdict = verdicts[name];
    WhyFinding first = NewStall(group, name, problem, verdict);
    // The transaction's own rhythm decides about a group that waits for one.
    const bool awaits = AwaitedPartitions(first).has_value();
    const bool is_judged = !awaits && problem != Problem::kGroupUnassigned;
    if (is_judged && verdict.kind == StallVerdict::Kind::kWorking) continue;
    first.is_unproven = awaits || verdict.kind == StallVerdict::Kind::kUndecided;
    WhyFinding& finding = stalls.try_emplace({problem, first.is_unproven}, first).first->second;
    finding.scope.partitions.push_back(name);
    finding.evidence["lag"] = finding.Number("lag", 0) + group.after.positions.at(name).lag();
    for (const GroupMemberView& member : group.after.members) {
      if (std::ranges::count(member.partitions, name) > 0)
        finding.scope.clients.insert({member.client_id, member.host});
    }
  }
  WhyFindings findings;
  for (auto& [key, finding] : stalls) findings.push_back(std::move(finding));
  return findings;
}

WhyFindings CheckFallingBehind(BrokerClients& clients, CoordinatorLogs* logs, WatchedGroup* group) {
  constexpr WallMillis kMinBehindMs = 10'000;
  const WatchedTraffic traffic = TrafficOf(*group);
  const auto lag = static_cast<double>(WaitingIn(group->after));
  double writes = static_cast<double>(traffic.written) * 1000 / static_cast<double>(group->span);
  const auto is_behind_by = [&](WallMillis time) {
    return lag * 1000 > writes * static_cast<double>(time);
  };
  if (traffic.written == 0 || !is_behind_by(kMinBehindMs)) return {};
  if (group->now == 0) ReadHistory(clients, logs, group);
  const CommitRhythm rhythm = RhythmOf(group->history);
  const std::optional<ReadingRate> reads = ReadingRateOf(group->history);
  if (!reads && group->history.is_cut && traffic.read > 0 &&
      traffic.read * 4 < traffic.written * 3) {
    WhyFinding note = FallingBehind(group->after, traffic,
                                    {{"reads", traffic.read * 1000 / group->span},
                                     {"writes", std::llround(writes)},
                                     {"lag", WaitingIn(group->after)},
                                     {"watch_s", WatchSecondsFor(rhythm.limit())}});
    note.is_unproven = true;
    return {note};
  }
  // Less lag than that of two commits may only be uncommitted.
  if (!reads || reads->per_second <= 0 || !is_behind_by(2 * rhythm.longest)) return {};
  // A burst may have filled the seconds in which the group was watched.
  writes = std::min(writes,
                    static_cast<double>(WrittenSince(clients, group->after, reads->since)) * 1000 /
                        static_cast<double>(std::max<WallMillis>(group->now - reads->since, 1)));
  if (reads->per_second * 4 >= writes * 3) return {};
  return {FallingBehind(group->after, traffic,
                        {{"reads", std::llround(reads->per_second)},
                         {"writes", std::llround(writes)},
                         {"lag", WaitingIn(group->after)}})};
}

std::string ProgressSummary(const WatchedGroup& group) {
  const GroupView& view = group.after;
  const std::string state = absl::StrFormat("%s: %s, %s", view.id, view.state,
                                            Counted(std::ssize(view.members), "member"));
  if (view.positions.empty() && !view.is_share()) return state + ", and nothing committed";
  if (group.span == 0 || view.is_share()) return state + ", " + LagSummary(view);
  const WatchedTraffic traffic = TrafficOf(group);
  const std::optional<ReadingRate> reads = ReadingRateOf(group.history);
  return absl::StrFormat("%s, %s; reads %d records/s, %d/s are written", state, LagSummary(view),
                         reads && StallFindings(group).empty() ? std::llround(reads->per_second)
                                                               : traffic.read * 1000 / group.span,
                         traffic.written * 1000 / group.span);
}

}  // namespace quorate
