// diagnosis/outside_commits.h
//
// The commits of a group that no member made. A job that assigns its own partitions and an operator
// who resets offsets send the same request. A commit is known to be
//
//   a reset  if it moves an offset back, or if a broker's journal lists it;
//   a job's  if it is transactional, or one of more in a row than an operator would make.
//
// Any other commit proves neither.
//
// Pure.
#pragma once

#include <cstddef>

#include "admin/commit_history.h"
#include "diagnosis/offset_changes.h"
#include "diagnosis/watched_group.h"

namespace quorate {

// An operator resets one partition at most this often in a row.
inline constexpr size_t kMaxResetsByHand = 5;

// The time of the last commit in any partition; 0: there is none.
WallMillis LastCommitOf(const CommitHistory& history);

// The commits since the group last had members; all of them if the history shows no members.
CommitHistory OutsideCommitsOf(CommitHistory history);

// Adds to `watched` what changed between the group's latest view and `view`, which was requested
// after `since` and arrived at `now`.
void RecordWatchedCommits(const GroupView& view, WallMillis since, WallMillis now,
                          WatchedGroup* group);

// Extends a history that is missing or short by the commits in `watched`.
void AddWatchedCommits(WatchedGroup* group);

// Whether the group had members, and another client has committed since they left.
bool HasCommitsAfterMembers(const CommitHistory& history);

// Removes the last commits if they are resets, which are no sign of a consumer. A long series of
// them stays, because a job may commit through an admin client.
void DropLastResets(const OffsetChanges& changes, CommitHistory* history);

// Whether the last commits of `outside` prove a job. A pause that broke the job's rhythm begins a
// new series, because an operator may have reset the offsets of a job that had stopped.
bool EndsWithJob(const CommitHistory& outside);

}  // namespace quorate
