#include "diagnosis/outside_commits.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace quorate {
namespace {

// No later commit is a member's. The history has one rebalance a second at most.
WallMillis EndOfMembers(const CommitHistory& history) {
  return history.rebalances.empty() ? 0 : history.rebalances.back() + 1000;
}

// The commits in (after, until].
CommitHistory CommitsBetween(CommitHistory history, WallMillis after, WallMillis until) {
  for (auto& [name, commits] : history.commits) {
    std::erase_if(commits, [&](const PastCommit& commit) {
      return commit.time <= after || commit.time > until;
    });
  }
  std::erase_if(history.commits, [](const auto& one) { return one.second.empty(); });
  return history;
}

// The latest time since which some partition has more commits than an operator makes; 0: none has.
WallMillis BeginOfLongSeries(const CommitHistory& history) {
  WallMillis begin = 0;
  for (const auto& [name, commits] : history.commits) {
    if (commits.size() > kMaxResetsByHand)
      begin = std::max(begin, commits[commits.size() - kMaxResetsByHand - 1].time);
  }
  return begin;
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

WallMillis LastCommitOf(const CommitHistory& history) {
  WallMillis last = 0;
  for (const auto& [name, commits] : history.commits) last = std::max(last, commits.back().time);
  return last;
}

bool HasCommitsAfterMembers(const CommitHistory& history) {
  return !history.rebalances.empty() && LastCommitOf(history) > EndOfMembers(history);
}

void DropLastResets(const OffsetChanges& changes, CommitHistory* history) {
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

std::optional<OutsideSeries> OutsideSeriesOf(const CommitHistory& history) {
  const WallMillis last = LastCommitOf(history);
  const CommitHistory outside = CommitsBetween(history, EndOfMembers(history), last);
  if (outside.commits.empty()) return std::nullopt;
  OutsideSeries series = {
      RhythmOf(outside), std::ranges::any_of(outside.commits, [last](const auto& one) {
        return one.second.back().time == last && one.second.back().is_transactional;
      })};
  const WallMillis begin = BeginOfLongSeries(outside);
  if (begin == 0) return series;
  const WallMillis limit = RhythmOf(CommitsBetween(outside, 0, begin)).limit();
  const std::vector<WallMillis> times = CommitTimes(CommitsBetween(outside, begin - 1, last));
  const auto pause = std::ranges::adjacent_find(
      times, [limit](WallMillis earlier, WallMillis later) { return later - earlier >= limit; });
  if (pause == times.end()) {
    series.is_of_job = true;
  } else if (const CommitHistory earlier = CommitsBetween(outside, 0, *pause);
             BeginOfLongSeries(earlier) != 0) {
    series.rhythm = RhythmOf(CommitsBetween(outside, *pause, last)).NoFasterThan(RhythmOf(earlier));
  }
  return series;
}

}  // namespace quorate
