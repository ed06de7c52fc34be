// chaos/loss_causes.h
//
// Which of the injected faults can have cost an input its result, by their times.
//
// Pure.
#pragma once

#include <string>

#include "base/clock.h"
#include "chaos/evidence.h"

namespace quorate::chaos {

// Whether the application was killed while it may still have worked on what it had committed.
bool WasKilledAfter(const Evidence& evidence, MonoTime committed);

// Whether the commit came well after a long fault had begun, and no kill followed it.
bool WasCommittedInOutage(const Evidence& evidence, MonoTime committed);

// Nothing tells at which moment an application stopped, only that it was after its last commit.
struct StallSuspects {
  std::string text;  // the faults around that commit: "stop node 1, or kill node 3"; may be empty
  bool has_address_change = false;
};
StallSuspects SuspectsOfStall(const Evidence& evidence, MonoTime last_commit);

// A kill in the time [begin, end], or else the longest fault, if it was long; otherwise empty.
std::string CauseBetween(const Evidence& evidence, MonoTime begin, MonoTime end);

}  // namespace quorate::chaos
