#include "base/posix/allocator.h"

#include <malloc.h>

namespace quorate {

void RetainFreedBuffers() {
  constexpr int kRetainedBytes = 8 << 20;
  // Setting either threshold stops glibc from adapting the other.
  mallopt(M_MMAP_THRESHOLD, kRetainedBytes);
  mallopt(M_TRIM_THRESHOLD, kRetainedBytes);
}

}  // namespace quorate
