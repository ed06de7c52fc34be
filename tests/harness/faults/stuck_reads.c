// Preloaded into a server: reads of pages that are not in memory do not return as long as the file
// named by QUORATE_STUCK is there. Each that waits adds a byte to that file. With
// QUORATE_STUCK_PREAD, sendfile() never waits, and pread() also does for pages that are in memory.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static void wait_for_disk(int file, off_t at) {
  struct stat attributes;
  if (fstat(file, &attributes) != 0 || at >= attributes.st_size) return;
  const long page = sysconf(_SC_PAGESIZE);
  unsigned char there = 1;
  void* mapped = mmap(NULL, page, PROT_READ, MAP_SHARED, file, at / page * page);
  if (mapped == MAP_FAILED) return;
  mincore(mapped, page, &there);
  munmap(mapped, page);
  if (getenv("QUORATE_STUCK_PREAD")) there = 0;
  const int stuck = there % 2 ? -1 : open(getenv("QUORATE_STUCK"), O_WRONLY | O_APPEND);
  if (stuck < 0) return;
  if (write(stuck, "w", 1) != 1) abort();
  close(stuck);
  while (access(getenv("QUORATE_STUCK"), F_OK) == 0) usleep(10000);
}

ssize_t pread(int file, void* out, size_t length, off_t at) {
  wait_for_disk(file, at);
  return syscall(SYS_pread64, file, out, length, at);
}

ssize_t sendfile(int to, int file, off_t* at, size_t length) {
  if (!getenv("QUORATE_STUCK_PREAD")) wait_for_disk(file, *at);
  return syscall(SYS_sendfile, to, file, at, length);
}
