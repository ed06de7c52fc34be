// Preloaded: the event loops of `quorate server` sometimes wake up late, as on a busy machine.
// A stall is much shorter than the timeouts of a node, so it only changes the order of events.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum { kLongestStallMs = 80, kShortestIntervalMs = 400, kOneIn = 16 };

static int is_server;

__attribute__((constructor)) static void ReadArguments(int count, char** arguments) {
  is_server = count > 1 && strcmp(arguments[1], "server") == 0;
}

static int MaybeStall(int result) {
  static __thread unsigned seed;
  static __thread long next_ms;
  if (!is_server || result < 0) return result;
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  const long now_ms = now.tv_sec * 1000 + now.tv_nsec / 1000000;
  if (seed == 0) seed = now.tv_nsec;
  if (now_ms >= next_ms && rand_r(&seed) % kOneIn == 0) {
    usleep(rand_r(&seed) % (kLongestStallMs * 1000));
    next_ms = now_ms + kShortestIntervalMs;
  }
  return result;
}

int epoll_wait(int epoll, struct epoll_event* events, int capacity, int timeout) {
  static __thread __typeof__(epoll_wait)* real;
  if (real == NULL) real = dlsym(RTLD_NEXT, "epoll_wait");
  return MaybeStall(real(epoll, events, capacity, timeout));
}

int epoll_pwait2(int epoll, struct epoll_event* events, int capacity,
                 const struct timespec* timeout, const sigset_t* signals) {
  static __thread __typeof__(epoll_pwait2)* real;
  if (real == NULL) real = dlsym(RTLD_NEXT, "epoll_pwait2");
  return MaybeStall(real(epoll, events, capacity, timeout, signals));
}
