#include "diagnosis/outside_commits.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "diagnosis/commit_rhythm.h"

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

CommitHistory OutsideCommitsOf(CommitHistory history) {
  const WallMillis after = EndOfMembers(history);
  const WallMillis until = LastCommitOf(history);
  return CommitsBetween(std::move(history), after, until);
}

void RecordWatchedCommits(const GroupView& view, WallMillis since, WallMillis now,
                          WatchedGroup* group) {
  CommitHistory& watched = group->watched;
  if (!view.members.empty() || !group->after.members.empty()) return void(watched = {});
  if (watched.known_since == 0) watched.known_since = since;
  for (const auto& [name, position] : view.positions) {
    const auto was = group->after.positions.find(name);
    if (position.committed >= 0 &&
        (was == group->after.positions.end() || was->second.committed != position.committed))
      watched.commits[name].push_back({now, position.committed});
  }
}

void AddWatchedCommits(WatchedGroup* group) {
  CommitHistory& history = group->history;
  const CommitHistory& watched = group->watched;
  if (watched.known_since == 0) return;
  if (history.known_since != 0 && history.known_since <= watched.known_since) return;
  for (const auto& [name, seen] : watched.commits) {
    const auto end = std::ranges::partition_point(seen, [&history](const PastCommit& commit) {
      return history.known_since == 0 || commit.time < history.known_since;
    });
    if (end == seen.begin()) continue;
    std::vector<PastCommit>& commits = history.commits[name];
    commits.insert(commits.begin(), seen.begin(), end);
  }
  history.known_since = watched.known_since;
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

bool EndsWithJob(const CommitHistory& outside) {
  const WallMillis last = LastCommitOf(outside);
  WallMillis begin = 0;  // of the shortest last series that is too long for an operator
  for (const auto& [name, commits] : outside.commits) {
    if (commits.back().time == last && commits.back().is_transactional) return true;
    if (commits.size() > kMaxResetsByHand)
      begin = std::max(begin, commits[commits.size() - kMaxResetsByHand - 1].time);
  }
  if (begin == 0) return false;
  const std::vector<WallMillis> series = CommitTimes(CommitsBetween(outside, begin - 1, last));
  const WallMillis limit = RhythmOf(CommitsBetween(outside, 0, begin)).limit();
  return std::ranges::adjacent_find(series, [limit](WallMillis earlier, WallMillis later) {
           return later - earlier >= limit;
         }) == series.end();
}

}  // namespace quorate
