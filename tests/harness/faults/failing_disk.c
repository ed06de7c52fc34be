// Preloaded into a server: writes and syncs below the directory that QUORATE_FAILING names end with
// EIO as long as a file of that name and the ending ".broken" is there.
#define _GNU_SOURCE
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static int Fails(int descriptor) {
  const char* const directory = getenv("QUORATE_FAILING");
  char name[PATH_MAX];
  char path[PATH_MAX] = "";
  snprintf(name, sizeof name, "%s.broken", directory);
  if (access(name, F_OK) != 0) return 0;
  snprintf(name, sizeof name, "/proc/self/fd/%d", descriptor);
  if (readlink(name, path, sizeof path - 1) < 0) return 0;
  errno = EIO;
  return strncmp(path, directory, strlen(directory)) == 0;
}

int fdatasync(int descriptor) {
  return Fails(descriptor) ? -1 : (int)syscall(SYS_fdatasync, descriptor);
}

int fsync(int descriptor) { return Fails(descriptor) ? -1 : (int)syscall(SYS_fsync, descriptor); }

ssize_t pwritev(int descriptor, const struct iovec* parts, int count, off_t offset) {
  return Fails(descriptor) ? -1 : syscall(SYS_pwritev, descriptor, parts, count, offset, 0);
}

ssize_t pwritev64(int descriptor, const struct iovec* parts, int count, off64_t offset) {
  return pwritev(descriptor, parts, count, offset);
}
