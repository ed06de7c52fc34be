// chaos/skipped_records.h
//
// Why a consumer went past records that it never got: an offset reset, or its own seek.
//
// Pure.
#pragma once

#include <string>

#include "base/clock.h"
#include "chaos/evidence.h"
#include "chaos/finding.h"
#include "chaos/work.h"

namespace quorate::chaos {

bool HasCommitted(const GroupEvidence& group, const PartitionKey& partition, MonoTime by);

// The program was killed before its group had committed anything in the partition: the next process
// began where its settings say.
bool BeganAnew(const Evidence& evidence, const GroupEvidence& group, const PartitionKey& partition,
               MonoTime at);

// For a group that skipped records of a partition. auto.offset.reset is not the cause if nobody
// looked up its end, or if the group has begun at the start, there or elsewhere.
Remedy RemedyForReset(const Evidence& evidence, const std::string& group,
                      const PartitionKey& partition);

// Whether a jump is a finding even if no result is known to be missing.
bool IsUnintended(const Evidence& evidence, const Jump& jump);

// Whether the invariant fails after a group was told that its offset is out of range, and has
// therefore read inputs again. No application can avoid that.
bool IsViolationExcused(const Evidence& evidence, const Work& work);

}  // namespace quorate::chaos
