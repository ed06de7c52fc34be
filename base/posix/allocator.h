// base/posix/allocator.h
//
// HeapTrimmer returns freed memory to the kernel. The binary allocates with TCMalloc, which does
// that only in proportion to further work, so a quiet node would keep the memory of its last peak.
//
// Thread-compatible.
#pragma once

#include <cstddef>

namespace quorate {

class HeapTrimmer {
 public:
  // Releases as much as was free both now and at the previous call, so buffers that the load reuses
  // mostly stay. Call every few seconds. Does nothing with a sanitizer's allocator.
  // BLOCKS: in proportion to the released memory.
  void Trim();

 private:
  size_t previous_free_bytes_ = 0;
};

}  // namespace quorate
