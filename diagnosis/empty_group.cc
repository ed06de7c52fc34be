#include "diagnosis/empty_group.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_format.h"
#include "diagnosis/commit_rhythm.h"
#include "diagnosis/finding/wording.h"
#include "diagnosis/group_findings.h"
#include "diagnosis/group_watch.h"

namespace quorate {
namespace {

// How the last member went.
void ExplainEmpty(const std::vector<pb::NodeEvent>& events, WhyFinding* finding) {
  for (auto it = events.rbegin(); it != events.rend(); ++it) {
    const pb::GroupEvent& event = it->group();
    if (event.kind() == pb::GroupEvent::REBALANCED || event.kind() == pb::GroupEvent::JOINED)
      continue;
    finding->since = it->time_ms();
    finding->Explain(Because::kMemberEvent,
                     {{"member_name", MemberOf(event)}, {"event", ReasonOf(event.kind()).what}});
    return;
  }
}

std::map<std::string, WallMillis> LastCommitsByTopic(const CommitHistory& history) {
  std::map<std::string, WallMillis> last;
  for (const auto& [name, commits] : history.commits)
    last[name.first] = std::max(last[name.first], commits.back().time);
  return last;
}

WallMillis LastCommitOf(const CommitHistory& history) {
  WallMillis last = 0;
  for (const auto& [topic, time] : LastCommitsByTopic(history)) last = std::max(last, time);
  return last;
}

// No later commit is a member's. The history has one rebalance a second at most.
WallMillis EndOfMembers(const CommitHistory& history) {
  return history.rebalances.empty() ? 0 : history.rebalances.back() + 1000;
}

// The pace of former members says nothing about who commits now.
CommitRhythm OutsideRhythmOf(CommitHistory history) {
  const WallMillis since = EndOfMembers(history);
  for (auto& [name, commits] : history.commits)
    std::erase_if(commits, [since](const PastCommit& commit) { return commit.time <= since; });
  std::erase_if(history.commits, [](const auto& one) { return one.second.empty(); });
  return RhythmOf(history);
}

bool EndsWithRewind(const std::vector<PastCommit>& commits) {
  if (commits.size() < 2) return false;
  const PastCommit& before = commits[commits.size() - 2];
  return !before.is_transactional && commits.back().offset < before.offset;
}

// The journal omits a repeated reset, so the time of an entry may be well before the commit's.
bool ListsReset(const OffsetChanges& changes, const PartitionName& name, int64_t offset) {
  return std::ranges::any_of(changes, [&](const pb::NodeEvent& event) {
    const pb::OffsetChange& change = event.offset_change();
    return change.kind() == pb::OffsetChange::RESET && change.topic() == name.first &&
           std::ranges::any_of(change.partitions(), [&](const auto& one) {
             return one.index() == name.second && one.after() == offset;
           });
  });
}

// Removes the commits of the last request if it is a reset, and returns whether it was.
bool DropLastReset(const OffsetChanges& changes, CommitHistory* history) {
  constexpr WallMillis kOneRequestMs = 1000;
  const WallMillis since = LastCommitOf(*history) - kOneRequestMs;
  const bool is_reset = std::ranges::any_of(history->commits, [&](const auto& one) {
    const PastCommit& last = one.second.back();
    return last.time > since &&
           (EndsWithRewind(one.second) ||
            (last.time > EndOfMembers(*history) && ListsReset(changes, one.first, last.offset)));
  });
  if (!is_reset) return false;
  for (auto& [name, commits] : history->commits) {
    if (commits.back().time > since) commits.pop_back();
  }
  std::erase_if(history->commits, [](const auto& one) { return one.second.empty(); });
  return true;
}

}  // namespace

bool HasCommitsAfterMembers(const CommitHistory& history) {
  return !history.rebalances.empty() && LastCommitOf(history) > EndOfMembers(history);
}

void DropLastResets(const OffsetChanges& changes, CommitHistory* history) {
  constexpr size_t kMaxResetsByHand = 5;  // of one partition
  CommitHistory without = *history;
  while (DropLastReset(changes, &without)) {
    const bool is_series = std::ranges::any_of(history->commits, [&](const auto& one) {
      const auto left = without.commits.find(one.first);
      const size_t kept = left == without.commits.end() ? 0 : left->second.size();
      return one.second.size() - kept > kMaxResetsByHand;
    });
    if (is_series) return;
  }
  *history = std::move(without);
}

EmptyGroupState StateOfEmptyGroup(const WatchedGroup& group) {
  using enum EmptyGroupState;
  const CommitHistory& history = group.history;
  // In a group that had members, one commit while it is watched may well be a reset.
  if (group.span > 0 && PaceOf(group) == GroupPace::kGetsOn && group.before.members.empty() &&
      history.rebalances.empty())
    return kCommitting;
  const WallMillis last = LastCommitOf(history);
  if (last == 0) return kAbandoned;
  const WallMillis silence = group.now - last;
  if (group.after.is_share() || last <= EndOfMembers(history)) {
    const WallMillis pause = RhythmOf(history).longest;
    return silence <= 2 * pause && pause >= kWatchRoundMs ? kBetweenRuns : kAbandoned;
  }
  const CommitRhythm rhythm = OutsideRhythmOf(history);
  if (!rhythm.is_known()) return silence < rhythm.limit() ? kMayBeCommitting : kAbandoned;
  if (silence >= rhythm.limit()) return kStoppedCommitting;
  return rhythm.IsLate(silence) && silence > rhythm.longest ? kMayBeCommitting : kCommitting;
}

void DropUncommittedTopics(WatchedGroup* group) {
  if (group->history.known_since == 0) return;
  std::map<std::string, WallMillis> last = LastCommitsByTopic(group->history);
  const WallMillis since = LastCommitOf(group->history) - RhythmOf(group->history).limit();
  std::erase_if(group->after.positions, [&](const auto& one) {
    return std::max(last[one.first.first], group->history.known_since) < since;
  });
}

WhyFindings EmptyGroupFindings(const WatchedGroup& group,
                               const std::vector<pb::NodeEvent>& events) {
  const EmptyGroupState state = StateOfEmptyGroup(group);
  if (state == EmptyGroupState::kCommitting || WaitingIn(group.after) == 0) return {};
  WhyFinding finding(Problem::kGroupEmpty, {.group = group.after.id},
                     {{"lag", WaitingIn(group.after)}});
  if (state == EmptyGroupState::kAbandoned || state == EmptyGroupState::kBetweenRuns) {
    ExplainEmpty(events, &finding);
    return {finding};
  }
  const CommitRhythm rhythm = OutsideRhythmOf(group.history);
  finding.since = LastCommitOf(group.history);
  finding.Explain(Because::kCommitsFromOutside, {{"waiting_ms", group.now - finding.since},
                                                 {"watch_s", (rhythm.limit() / 1000) + 5}});
  if (rhythm.is_known())
    finding.evidence["usual_ms"] = std::max<WallMillis>(rhythm.usual + 500, 1000);
  finding.remedies = {{Remedy::kCheckJob}};
  finding.is_unproven = state == EmptyGroupState::kMayBeCommitting;
  return {finding};
}

WhyFindings GoneWithoutCommit(const GroupView& view, const std::vector<pb::NodeEvent>& events,
                              WallMillis now) {
  WhyFinding finding(Problem::kGroupNeverCommitted, {.group = view.id});
  ExplainEmpty(events, &finding);
  const bool applies = view.positions.empty() && view.kind == GroupView::Kind::kConsumers &&
                       finding.since >= now - kRestlessMs;
  return applies ? WhyFindings{finding} : WhyFindings();
}

std::vector<std::string> EmptyGroupSummary(const WatchedGroup& group,
                                           const std::vector<pb::NodeEvent>& events) {
  const GroupView& view = group.after;
  std::vector<std::string> words = {
      absl::StrFormat("%s: no members; %s", view.id,
                      view.positions.empty() ? "it has committed nothing" : LagSummary(view))};
  const EmptyGroupState state = StateOfEmptyGroup(group);
  if (state == EmptyGroupState::kCommitting) {
    words.emplace_back(
        "a client outside the group commits its offsets, as a job does that assigns its own "
        "partitions");
    return words;
  }
  WhyFinding last(Problem::kGroupEmpty);
  ExplainEmpty(events, &last);
  if (last.since != 0) {
    words.push_back(absl::StrFormat("it lost its last member %s ago: %s",
                                    SpanText(group.now - last.since), BecauseText(last)));
  }
  if (state == EmptyGroupState::kBetweenRuns) {
    words.push_back(absl::StrFormat("it has paused for %s before, so it may be between two runs",
                                    SpanText(RhythmOf(group.history).longest)));
  }
  return words;
}

}  // namespace quorate
