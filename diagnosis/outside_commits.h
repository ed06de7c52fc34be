// diagnosis/outside_commits.h
//
// The commits of a group that no member made. A job that assigns its own partitions and an operator
// who resets offsets send the same request. A commit is known to be
//
//   a reset  if it moves an offset back, or if a broker's journal lists it after the members left;
//   a job's  if it is transactional, or one of more in a row than an operator would make.
//
// Any other commit proves neither.
//
// Pure.
#pragma once

#include <cstddef>
#include <optional>

#include "admin/commit_history.h"
#include "diagnosis/commit_rhythm.h"
#include "diagnosis/offset_changes.h"

namespace quorate {

// An operator resets one partition at most this often in a row.
inline constexpr size_t kMaxResetsByHand = 5;

// The time of the last commit in any partition; 0: there is none.
WallMillis LastCommitOf(const CommitHistory& history);

// Whether the group had members, and another client has committed since they left.
bool HasCommitsAfterMembers(const CommitHistory& history);

// Removes the last commits if they are resets, which are no sign of a consumer. A long series of
// them stays, because a job may commit through an admin client.
void DropLastResets(const OffsetChanges& changes, CommitHistory* history);

// The latest series of commits since the group last had members. An unusual pause of a job ends a
// series, because an operator may then have reset its offsets.
struct OutsideSeries {
  CommitRhythm rhythm;  // without that pause, and no faster than before it
  bool is_of_job = false;
};
// nullopt if there is no such commit.
std::optional<OutsideSeries> OutsideSeriesOf(const CommitHistory& history);

}  // namespace quorate
