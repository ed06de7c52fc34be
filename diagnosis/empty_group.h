// diagnosis/empty_group.h
//
// A group without members may be stopped, but also be a job that assigns its own partitions, as
// Flink and Spark do, or a batch job between two runs. Its commits tell which.
//
// Pure.
#pragma once

#include <string>
#include <vector>

#include "diagnosis/finding/finding.h"
#include "diagnosis/offset_changes.h"
#include "diagnosis/watched_group.h"

namespace quorate {

enum class EmptyGroupState {
  kCommitting,         // a client outside the group commits at its usual pace
  kMayBeCommitting,    // it has committed lately, too seldom to tell its pace
  kBetweenRuns,        // the members have paused about as long before
  kStoppedCommitting,  // a client outside the group is overdue
  kAbandoned,          // nothing suggests that anybody consumes
};

// Whether the group had members, and somebody else has committed since they left.
bool HasCommitsAfterMembers(const CommitHistory& history);

// Removes the last commits if they are an operator's resets, which are no sign of a consumer: those
// that move an offset back, and those that `changes` lists. A long series of them stays, because a
// job may commit through an admin client.
void DropLastResets(const OffsetChanges& changes, CommitHistory* history);

// REQUIRES: the group has no members, and its history was read.
EmptyGroupState StateOfEmptyGroup(const WatchedGroup& group);

// Removes the offsets of topics that a committing group has not committed for a long time.
void DropUncommittedTopics(WatchedGroup* group);

// The finding about the records that wait for such a group, with the weight kNow; none if it is
// committing. `events`: those of the group, in order of time.
WhyFindings EmptyGroupFindings(const WatchedGroup& group, const std::vector<pb::NodeEvent>& events);

// A note if the last member left lately, and the group has committed nothing: it may have been too
// slow.
WhyFindings GoneWithoutCommit(const GroupView& view, const std::vector<pb::NodeEvent>& events,
                              WallMillis now);

// How the group is, in a sentence or two.
std::vector<std::string> EmptyGroupSummary(const WatchedGroup& group,
                                           const std::vector<pb::NodeEvent>& events);

}  // namespace quorate
