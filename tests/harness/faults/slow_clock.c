// Preloaded into a server: as on a busy machine, the thread loses its core for 25 ms at one of 32 looks
// at the clock.
#define _GNU_SOURCE
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t id, struct timespec* time) {
  static __thread unsigned dice = 1;
  dice = dice * 1103515245 + 12345;
  if (id == CLOCK_MONOTONIC && dice >> 27 == 0) usleep(25000);
  return (int)syscall(SYS_clock_gettime, id, time);
}
