// Preloaded into a server: writes and syncs below the directory that QUORATE_FAILING names end with
// EIO as long as a file of that name and the ending ".broken" is there. With the ending ".full",
// writes to the segments of topics end with ENOSPC. With ".dead", no file there can be opened, and
// with ".sparse", fallocate is not supported, as on NFS.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

// Whether the file is in the directory, and that is in `state`. `path` gets the file's path.
static int IsIn(const char* state, int descriptor, char path[PATH_MAX]) {
  const char* const directory = getenv("QUORATE_FAILING");
  char name[PATH_MAX];
  snprintf(name, sizeof name, "%s.%s", directory, state);
  if (access(name, F_OK) != 0) return 0;
  snprintf(name, sizeof name, "/proc/self/fd/%d", descriptor);
  if (readlink(name, path, PATH_MAX - 1) < 0) return 0;
  return strncmp(path, directory, strlen(directory)) == 0;
}

static int Fails(int descriptor) {
  char path[PATH_MAX] = "";
  if (!IsIn("broken", descriptor, path)) return 0;
  errno = EIO;
  return 1;
}

static int IsFull(int descriptor) {
  char path[PATH_MAX] = "";
  if (!IsIn("full", descriptor, path) || strstr(path, "/__cluster_metadata-0/") != NULL) return 0;
  errno = ENOSPC;
  return strcmp(path + strlen(path) - strlen(".log"), ".log") == 0;
}

int open(const char* path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  const int mode = va_arg(rest, int);
  va_end(rest);
  const char* const directory = getenv("QUORATE_FAILING");
  char name[PATH_MAX];
  snprintf(name, sizeof name, "%s.dead", directory);
  if (access(name, F_OK) != 0 || strncmp(path, directory, strlen(directory)) != 0)
    return (int)syscall(SYS_openat, AT_FDCWD, path, flags, mode);
  errno = EIO;
  return -1;
}

int fallocate(int descriptor, int mode, off_t offset, off_t length) {
  char path[PATH_MAX] = "";
  if (!IsIn("sparse", descriptor, path))
    return (int)syscall(SYS_fallocate, descriptor, mode, offset, length);
  errno = EOPNOTSUPP;
  return -1;
}

int fdatasync(int descriptor) {
  return Fails(descriptor) ? -1 : (int)syscall(SYS_fdatasync, descriptor);
}

int fsync(int descriptor) { return Fails(descriptor) ? -1 : (int)syscall(SYS_fsync, descriptor); }

ssize_t pwritev(int descriptor, const struct iovec* parts, int count, off_t offset) {
  if (IsFull(descriptor)) return -1;
  return Fails(descriptor) ? -1 : syscall(SYS_pwritev, descriptor, parts, count, offset, 0);
}

ssize_t pwritev64(int descriptor, const struct iovec* parts, int count, off64_t offset) {
  return pwritev(descriptor, parts, count, offset);
}
