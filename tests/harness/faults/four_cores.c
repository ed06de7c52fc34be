// Preloaded: a Quorate process finds four cores in its affinity mask, so a broker defaults to two
// stream loops and two validation threads. Other programs see the real mask.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <sched.h>
#include <string.h>

int sched_getaffinity(pid_t pid, size_t size, cpu_set_t* cores) {
  int (*real)(pid_t, size_t, cpu_set_t*) = dlsym(RTLD_NEXT, "sched_getaffinity");
  if (strcmp(program_invocation_short_name, "quorate") != 0) return real(pid, size, cores);
  CPU_ZERO_S(size, cores);
  for (int core = 0; core < 4; ++core) CPU_SET_S(core, size, cores);
  return 0;
}
