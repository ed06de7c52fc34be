// Preloaded into a server, also into a JVM: its connections to other nodes go through relays.
// The directory QUORATE_DETOURS has a symbolic link for each relayed port. The link's target is the
// relay's port and the ID of the port's node. The server's own ID is QUORATE_DETOURS_NODE.
#define _GNU_SOURCE
#include <limits.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int DetourFor(int port) {
  char name[PATH_MAX];
  char target[32] = "";
  int relay = 0;
  int node = 0;
  snprintf(name, sizeof name, "%s/%d", getenv("QUORATE_DETOURS"), port);
  if (readlink(name, target, sizeof target - 1) < 0) return port;
  if (sscanf(target, "%d %d", &relay, &node) != 2) abort();
  return node == atoi(getenv("QUORATE_DETOURS_NODE")) ? port : relay;
}

int connect(int descriptor, const struct sockaddr* address, socklen_t size) {
  struct sockaddr_storage copy;
  struct sockaddr_in* const to = memcpy(&copy, address, size);
  // Both families have their port at the same offset.
  if (to->sin_family == AF_INET || to->sin_family == AF_INET6) {
    to->sin_port = htons(DetourFor(ntohs(to->sin_port)));
  }
  return (int)syscall(SYS_connect, descriptor, to, size);
}
