#include "base/posix/scheduling.h"

#include <sched.h>

#include <algorithm>
#include <thread>

namespace quorate {

int AffinityCores() {
  cpu_set_t cores;
  if (sched_getaffinity(0, sizeof(cores), &cores) == 0) return CPU_COUNT(&cores);
  return std::max(static_cast<int>(std::thread::hardware_concurrency()), 1);
}

}  // namespace quorate
