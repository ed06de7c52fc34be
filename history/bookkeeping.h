// history/bookkeeping.h
//
// Tells the cluster's own bookkeeping from the changes that an operator wants to read about. The
// commands and the console hide bookkeeping unless the user asks for it.
//
// Pure.
#pragma once

#include <string_view>

#include "history/past_answers.h"
#include "history/state_parts.h"
#include "history/state_path.h"

namespace quorate {

// True for a cluster_time record that only says that time has passed. The controller writes one
// every ten minutes, and every two seconds while a voter is silent. A jump of the time is no tick.
bool IsClockTick(std::string_view record);

// True if the record's type alone makes it bookkeeping, such as a block of producer IDs.
bool IsBookkeepingRecord(std::string_view record);

// True for a change of a partition that leaves its leader, ISR and replicas as they were, and moves
// no replica to another disk.
bool IsEpochOnlyChange(const PartChange& change);

// `trigger` is that of the decision's cause.
bool IsBookkeepingChange(const PartChange& change, std::string_view trigger);

// True for a part of the state that holds only internal counters, such as cluster_time/cluster.
bool IsBookkeepingPart(const StatePath& path);

// True if the change only shrinks or expands an ISR, and adds no eligible leader replica.
bool IsIsrOnlyChange(const PartChange& change);

// True if a partition leader asked for the decision, and it has only such changes and epochs.
bool IsRoutineIsrDecision(const PastDecision& decision);

}  // namespace quorate
