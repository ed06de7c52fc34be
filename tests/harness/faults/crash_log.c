// Preloaded: a process of the binary $CRASH_LOG_BINARY that crashes first appends its pid and the
// signal to $CRASH_LOG. The harness thus sees crashes of nodes that a supervisor restarts.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int (*real_sigaction)(int, const struct sigaction*, struct sigaction*);
static const char* log_path;  // null in a process that is not watched

static int is_crash(int number) {
  return number == SIGABRT || number == SIGSEGV || number == SIGBUS || number == SIGILL ||
         number == SIGFPE;
}

static void log_and_die(int number) {
  const int entry[] = {getpid(), number};
  write(open(log_path, O_WRONLY | O_APPEND), entry, sizeof entry);
  raise(number);
}

// glog's handler restores the default action, and then sends the signal again.
int sigaction(int number, const struct sigaction* action, struct sigaction* old) {
  static const struct sigaction logging = {.sa_handler = log_and_die, .sa_flags = SA_RESETHAND};
  if (!real_sigaction) real_sigaction = dlsym(RTLD_NEXT, "sigaction");
  const int logs = log_path && is_crash(number) && action && action->sa_handler == SIG_DFL;
  return real_sigaction(number, logs ? &logging : action, old);
}

__attribute__((constructor)) static void watch(int count, char** arguments) {
  char own[PATH_MAX];
  const char* binary = getenv("CRASH_LOG_BINARY");
  if (!binary || !realpath("/proc/self/exe", own) || strcmp(own, binary) != 0) return;
  // The simulator reports a crashed run itself, and planted bugs cause them on purpose.
  if (count > 1 && strcmp(arguments[1], "simulate") == 0) return;
  log_path = getenv("CRASH_LOG");
  for (int number = 1; number < SIGRTMIN; ++number) {
    struct sigaction action;
    if (is_crash(number) && sigaction(number, NULL, &action) == 0) sigaction(number, &action, NULL);
  }
}
