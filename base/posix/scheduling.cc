#include "base/posix/scheduling.h"

#include <sched.h>
#include <sys/resource.h>

#include <algorithm>
#include <thread>

namespace quorate {

int AffinityCores() {
  cpu_set_t cores;
  if (sched_getaffinity(0, sizeof(cores), &cores) == 0) return CPU_COUNT(&cores);
  return std::max(static_cast<int>(std::thread::hardware_concurrency()), 1);
}

void LowerThreadPriority() {
  constexpr int kNiceSteps = 5;
  const sched_param none{};
  // Linux applies both calls to the thread, not to its process.
  if (sched_getscheduler(0) == SCHED_OTHER) sched_setscheduler(0, SCHED_BATCH, &none);
  setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0) + kNiceSteps);
}

void YieldCore() { sched_yield(); }

}  // namespace quorate
