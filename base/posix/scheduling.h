// base/posix/scheduling.h
//
// What the kernel's scheduler offers this process.
//
// Thread-safe.
#pragma once

namespace quorate {

// The number of cores in the affinity mask; at least 1.
int AffinityCores();

// Keeps the calling thread from preempting others when it wakes, and gives it about a quarter of a
// core that it shares with another busy thread. Where the kernel refuses, nothing changes.
void LowerThreadPriority();

// Lets a thread that waits for this core run first.
void YieldCore();

}  // namespace quorate
