// syncfs reports no errors, as on overlayfs and on any file system before Linux 5.8.
#define _GNU_SOURCE
#include <sys/syscall.h>
#include <unistd.h>

int syncfs(int file) {
  syscall(SYS_syncfs, file);
  return 0;
}
