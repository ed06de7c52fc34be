// base/posix/scheduling.h
//
// What the kernel's scheduler offers this process.
//
// Thread-safe.
#pragma once

namespace quorate {

// The number of cores in the affinity mask; at least 1.
int AffinityCores();

}  // namespace quorate
