// Preloaded: the lookup of the name stuck.invalid prints its thread's name, and never returns.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

int getaddrinfo(const char* name, const char* service, const struct addrinfo* hints,
                struct addrinfo** found) {
  __typeof__(getaddrinfo)* real = dlsym(RTLD_NEXT, "getaddrinfo");
  const int only_parses = hints != NULL && (hints->ai_flags & AI_NUMERICHOST) != 0;
  if (only_parses || name == NULL || strcmp(name, "stuck.invalid") != 0)
    return real(name, service, hints, found);
  char thread[16] = "";
  prctl(PR_GET_NAME, thread);
  fprintf(stderr, "stuck lookup on %s\n", thread);
  for (;;) pause();
}
