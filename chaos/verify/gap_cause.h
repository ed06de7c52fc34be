// chaos/verify/gap_cause.h
//
// The gaps of a test with their causes, which cause_finder.h finds.
//
// Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "chaos/verify/observation.h"

namespace quorate::verify {

// Why a partition made no progress.
struct GapCause {
  enum class Kind {
    kTestStalled,
    kThrottled,
    kLeaderLeft,
    kLeaderMoved,
    kFollowerLeft,
    kSilent,
    kFault,
    kError,
    kSlow
  };
  Kind kind = Kind::kSlow;
  int32_t broker = kNoBroker;  // that left or lost its leadership; else the leader
  std::string text = {};
  int64_t metadata_offset = -1;  // of the change of leader or ISR; -1: unknown
};

// Gaps of one kind that begin and end together, and have the same cause.
struct ExplainedGap {
  PartitionGap::Kind kind = PartitionGap::Kind::kWrites;
  MonoTime begin;
  Micros length{0};   // of the longest one, which also gives the cause's details
  Micros stalled{0};  // the part of it in which the test did not run
  bool is_open = false;
  std::set<PartitionName> partitions = {};
  std::set<std::string> errors = {};
  GapCause cause = {};

  // The cause, the errors and the metadata record, in one line.
  std::string Explanation() const;
  // "0,2"
  std::string PartitionsText() const;
  const char* KindText() const { return kind == PartitionGap::Kind::kWrites ? "writes" : "reads"; }
};

// By their beginning.
std::vector<ExplainedGap> ExplainGaps(const Observation& observation);

}  // namespace quorate::verify
