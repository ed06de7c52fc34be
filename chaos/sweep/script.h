// chaos/sweep/script.h
//
// Script: what a program does when nothing fails, as two runs agree on it.
//
//   round 0: it starts | 1: an input | 2: an input | ... | three inputs at once | the closing
//   inputs
//
// Inputs come one after the other, so that the same requests carry them in each run. No mishap
// happens among the closing inputs: they show whether the program works on after one.
//
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/clock.h"
#include "chaos/sweep/moment.h"
#include "chaos/sweep/try_result.h"

namespace quorate::chaos {

// How many inputs have been sent after each round from 1 on, the closing one last. `inputs` have
// their moments tried, if so many are there. REQUIRES: inputs >= 1, available >= 2.
std::vector<int64_t> RoundsFor(int64_t inputs, int64_t available);

struct Script {
  // Of a program without inputs, so many moments of each kind are tried.
  static constexpr size_t kMostOfAKind = 10;

  std::vector<Moment> moments;  // to be tried, in the order of the program's life
  std::map<int32_t, std::set<std::string>> rounds;  // the names that both runs had, by round
  std::set<std::string> consumers;                  // the services that have read records
  int64_t ownerless = 0;  // moments of connections that belong to none of several services
  int64_t unsteady = 0;   // moments that only the first run had
  int64_t alike = 0;      // moments beyond kMostOfAKind
  // When nothing has moved for so long, a program with all results has done all; and one without
  // them has stopped.
  Micros calm{0};
  Micros patience{0};
  // A stall that would be the sweep's first finding has to outlast the usual request and session
  // timeouts.
  Micros stall_timeout = Millis(50'000);
};

// `closing`: the number of the closing round; 0: there are no inputs.
Script ScriptOf(const TryResult& first, const TryResult& second, int32_t closing,
                bool has_services = false);

}  // namespace quorate::chaos
