// Preloaded into a server: a directory beside which there is a file of its name and the ending
// ".bytes" is a disk of its own, of the size that the file names. The files below it fill it.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <ftw.h>
#include <limits.h>
#include <stdio.h>
#include <sys/statvfs.h>

static _Thread_local long long used;

static int Add(const char* path, const struct stat* facts, int kind) {
  (void)path;
  if (kind == FTW_F) used += facts->st_size;
  return 0;
}

int statvfs(const char* restrict path, struct statvfs* restrict space) {
  int (*const real)(const char*, struct statvfs*) = dlsym(RTLD_NEXT, "statvfs");
  if (real(path, space) != 0) return -1;
  char name[PATH_MAX];
  snprintf(name, sizeof name, "%s.bytes", path);
  FILE* const file = fopen(name, "r");
  long long total = 0;
  if (file == NULL) return 0;
  const int read = fscanf(file, "%lld", &total);
  fclose(file);
  if (read != 1) return 0;
  do used = 0;
  while (ftw(path, Add, 8) != 0);  // a file went meanwhile
  space->f_frsize = 1;
  space->f_blocks = total;
  space->f_bavail = used < total ? total - used : 0;
  return 0;
}
