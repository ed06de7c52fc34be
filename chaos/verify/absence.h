// chaos/verify/absence.h
//
// Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "chaos/verify/observation.h"

namespace quorate::verify {

// A time in which a broker did not respond, or the metadata did not list it.
struct Absence {
  int32_t broker = kNoBroker;
  MonoTime begin;
  MonoTime end;  // the end of the test, if it is open
  bool is_open = true;
  bool was_silent = false;       // at its beginning
  bool was_unreachable = false;  // at any time, as is the next
  bool was_unlisted = false;

  // Silence alone may be a long garbage collection, or the network of the test.
  bool has_left() const { return was_unreachable || was_unlisted; }
};

// By their beginning.
std::vector<Absence> AbsencesIn(const Observation& observation);

// The leader of `partition` just before `at`, as far as the test knew it.
int32_t LeaderBefore(const Observation& observation, const PartitionName& partition, MonoTime at);

}  // namespace quorate::verify
