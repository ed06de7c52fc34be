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

// Whether a broker left its address around this time.
bool IsNearAddressChange(const Evidence& evidence, MonoTime at);

// A kill in the time [begin, end], or else the longest fault, if it was long; otherwise empty.
std::string CauseBetween(const Evidence& evidence, MonoTime begin, MonoTime end);

}  // namespace quorate::chaos
