// Preloaded into a server: its syncs do not return as long as the file named by QUORATE_STUCK is
// there.
#define _GNU_SOURCE
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

int fdatasync(int descriptor) {
  while (access(getenv("QUORATE_STUCK"), F_OK) == 0) usleep(10000);
  return (int)syscall(SYS_fdatasync, descriptor);
}
