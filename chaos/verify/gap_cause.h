// chaos/verify/gap_cause.h
//
// Finds the cause of each gap among the events of its time. The first of these that fits counts:
//
//   the test stalled, the leader left, the leader moved, a follower left, an injected fault, an
//   error, a slow leader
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
  enum class Kind { kTestStalled, kLeaderLeft, kLeaderMoved, kFollowerLeft, kFault, kError, kSlow };
  Kind kind = Kind::kSlow;
  int32_t broker = kNoBroker;  // that left or lost its leadership; else the leader
  std::string text = {};
  int64_t metadata_offset = -1;  // of the record that ended the gap; -1: unknown
};

// Gaps of one kind that overlap, and have the same cause.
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
