#include "base/posix/allocator.h"

#include <gperftools/malloc_extension_c.h>

#include <algorithm>

// Unit tests and sanitizer builds do not link TCMalloc.
#pragma weak MallocExtension_GetNumericProperty
#pragma weak MallocExtension_ReleaseToSystem

namespace quorate {
namespace {

size_t FreeHeapBytes() {
  size_t bytes = 0;
  if (&MallocExtension_GetNumericProperty != nullptr)
    MallocExtension_GetNumericProperty("tcmalloc.pageheap_free_bytes", &bytes);
  return bytes;
}

}  // namespace

void HeapTrimmer::Trim() {
  // In steps, because a release holds the lock that large allocations need.
  constexpr size_t kStepBytes = 1 << 20;
  const size_t unused = std::min(FreeHeapBytes(), previous_free_bytes_);
  for (size_t steps = unused / kStepBytes; steps > 0; --steps)
    MallocExtension_ReleaseToSystem(kStepBytes);
  previous_free_bytes_ = FreeHeapBytes();
}

}  // namespace quorate
