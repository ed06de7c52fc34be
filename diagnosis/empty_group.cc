#include "diagnosis/empty_group.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_format.h"
#include "diagnosis/commit_rhythm.h"
#include "diagnosis/finding/wording.h"
#include "diagnosis/group_findings.h"
#include "diagnosis/group_watch.h"
#include "diagnosis/outside_commits.h"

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

// Whether the group has been silent for longer than `limit`, which no known rhythm supports. A
// group that never had members is most likely a job, whose rarer commits a short history would
// hide.
bool IsSilentBeyond(const WatchedGroup& group, WallMillis limit) {
  constexpr WallMillis kLongHistoryMs = 24 * 3600 * 1000;
  const CommitHistory& history = group.history;
  const bool may_hide_job = group.after.has_only_offsets && history.is_cut &&
                            group.now - history.known_since < kLongHistoryMs;
  return group.now - std::max(LastCommitOf(history), history.known_since) >= limit &&
         (!may_hide_job || group.span >= limit);
}

EmptyGroupState StateWithoutCommits(const WatchedGroup& group) {
  using enum EmptyGroupState;
  const CommitHistory& history = group.history;
  if (group.after.is_share() || !history.rebalances.empty()) return kAbandoned;
  if (history.known_since == 0) {
    if (group.span > 0 && PaceOf(group) == GroupPace::kGetsOn) return kUnknown;
    return group.span >= kUnknownRhythmStallMs ? kAbandoned : kMayBeCommitting;
  }
  return IsSilentBeyond(group, kUnknownRhythmStallMs) ? kAbandoned : kMayBeCommitting;
}

}  // namespace

EmptyGroupState StateOfEmptyGroup(const WatchedGroup& group) {
  using enum EmptyGroupState;
  const WallMillis last = LastCommitOf(group.history);
  if (last == 0) return StateWithoutCommits(group);
  const WallMillis silence = group.now - last;
  const std::optional<OutsideSeries> outside = OutsideSeriesOf(group.history);
  if (group.after.is_share() || !outside) {
    const WallMillis pause = RhythmOf(group.history).longest;
    return silence <= 2 * pause && pause >= kWatchRoundMs ? kBetweenRuns : kAbandoned;
  }
  const CommitRhythm& rhythm = outside->rhythm;
  if (!rhythm.is_known())
    return IsSilentBeyond(group, rhythm.limit()) ? kAbandoned : kMayBeCommitting;
  if (silence >= rhythm.limit()) return kStoppedCommitting;
  const bool is_late = rhythm.IsLate(silence) && silence > rhythm.longest;
  return outside->is_of_job && !is_late ? kCommitting : kMayBeCommitting;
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
  if (state == EmptyGroupState::kCommitting || state == EmptyGroupState::kUnknown ||
      WaitingIn(group.after) == 0)
    return {};
  WhyFinding finding(Problem::kGroupEmpty, {.group = group.after.id},
                     {{"lag", WaitingIn(group.after)}});
  if (state == EmptyGroupState::kAbandoned || state == EmptyGroupState::kBetweenRuns) {
    ExplainEmpty(events, &finding);
    return {finding};
  }
  const CommitRhythm rhythm = OutsideSeriesOf(group.history).value_or(OutsideSeries()).rhythm;
  // Long enough for a job to prove itself, or to be overdue.
  const WallMillis watch =
      std::max(rhythm.limit(), (WallMillis{kMaxResetsByHand} + 1) * rhythm.longest);
  finding.Explain(Because::kCommitsFromOutside, {{"watch_s", WatchSecondsFor(watch)}});
  finding.since = LastCommitOf(group.history);
  if (finding.since != 0) finding.evidence["waiting_ms"] = group.now - finding.since;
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
