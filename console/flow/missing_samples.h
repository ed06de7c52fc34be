// console/flow/missing_samples.h
//
// A graph is the sum of the brokers' samples, and a broker loses its samples when it stops. This
// finds the slots whose sum would be wrong, so that a graph can leave them out:
//
//   broker 1   7  7  7  8 10 10
//   broker 2   7  7  7  8 10 10
//   broker 3   ?  ?  ?  ?  -  -     it crashed in the fourth slot
//   graph      .  .  .  . 20 20     and not 14 14 14 16 20 20
//
// The copies of a broker's totals, which its neighbours keep, tell in which slots it was up.
//
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "console/flow/cluster_flow.h"

namespace quorate {

// What a graph adds up.
enum class SampleKind {
  kTotals,        // which other brokers copy
  kTopicOrGroup,  // which only the process that took them has
};

// A value. Slots are indexes into ClusterFlow::curves.
struct MissingSamples {
  // Sets the incomplete slots of all curves to kNotKnown.
  void OmitFrom(ClusterFlow* flow) const;

  std::set<size_t> incomplete;          // includes those in which a broker stopped or started
  std::map<int32_t, size_t> last_lost;  // by broker: its last sample that is unavailable
};

// `totals` are the responses to `asked`, a question for the curves of brokers. `registered` has all
// brokers, including those that are down.
MissingSamples FindMissingSamples(SampleKind kind, const pb::ReadFlow& asked,
                                  const BrokersAnswers& totals,
                                  const std::set<int32_t>& registered);

}  // namespace quorate
