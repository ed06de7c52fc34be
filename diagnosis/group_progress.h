// diagnosis/group_progress.h
//
// The findings about a watched group with members: it is stalled, or it falls behind.
#pragma once

#include <string>

#include "admin/coordinator_logs.h"
#include "diagnosis/finding/finding.h"
#include "diagnosis/watched_group.h"

namespace quorate {

// One finding for each kind of stall. Those that the evidence does not decide are marked as
// unproven (links.h). REQUIRES: ProbeStalls. Pure.
WhyFindings StallFindings(const WatchedGroup& group);

// A finding if the group has completed much less than was written, over several of its commits.
// It is unproven if the history is too short for that.
// REQUIRES: it was watched.
WhyFindings CheckFallingBehind(BrokerClients& clients, CoordinatorLogs* logs, WatchedGroup* group);

// "billing: Stable, 2 members, lag 8; reads 3 records/s, 4/s are written". Pure.
std::string ProgressSummary(const WatchedGroup& group);

}  // namespace quorate
