// Preloaded into a server: its wall clock is ahead by the seconds that stand, as an int64 of this
// machine, in the file named by QUORATE_AHEAD. They may change while it runs.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const volatile int64_t* ahead;

__attribute__((constructor)) static void Begin(void) {
  const int file = open(getenv("QUORATE_AHEAD"), O_RDONLY);
  void* const at = mmap(NULL, sizeof(int64_t), PROT_READ, MAP_SHARED, file, 0);
  close(file);
  if (at == MAP_FAILED) abort();
  ahead = at;
}

int clock_gettime(clockid_t clock, struct timespec* time) {
  const int result = (int)syscall(SYS_clock_gettime, clock, time);
  if (clock == CLOCK_REALTIME && ahead != NULL) time->tv_sec += *ahead;
  return result;
}
