// Preloaded into a server, also into a JVM: its files are on a cloud volume. Each sync takes 5 ms,
// and the process may begin 3,000 a second. A write with O_DSYNC or O_SYNC counts as a sync, and
// syncfs as one for each file that was written since its last sync.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdint.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { kSecondNs = 1000000000, kSyncNs = 5000000, kTurnNs = kSecondNs / 3000, kWords = 1 << 18 };

static _Atomic int64_t next_turn_ns;
// A bit for each written file, by its inode number: a file stays dirty after it is closed.
static _Atomic uint64_t dirty[kWords];

static int64_t NowNs(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * kSecondNs + now.tv_nsec;
}

static void SleepUntil(int64_t ns) {
  const struct timespec until = {ns / kSecondNs, ns % kSecondNs};
  while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &until, NULL) == EINTR) continue;
}

// Waits until the volume admits one more sync. Returns the time at which that sync ends.
static int64_t AwaitTurn(void) {
  const int64_t now = NowNs();
  int64_t next = next_turn_ns;
  int64_t turn;
  do {
    turn = next > now ? next : now;
  } while (!atomic_compare_exchange_weak(&next_turn_ns, &next, turn + kTurnNs));
  if (turn > now) SleepUntil(turn);
  return turn + kSyncNs;
}

// The real call runs within the 5 ms, and not on top of them.
static long EndAt(int64_t end_ns, long result) {
  if (end_ns != 0) SleepUntil(end_ns);
  return result;
}

static void SetDirty(ino_t inode, int is_dirty) {
  _Atomic uint64_t* const word = &dirty[inode / 64 % kWords];
  const uint64_t bit = UINT64_C(1) << inode % 64;
  if (is_dirty) {
    *word |= bit;
  } else {
    *word &= ~bit;
  }
}

static int64_t BeginSync(int file) {
  struct stat status;
  if (fstat(file, &status) == 0) SetDirty(status.st_ino, 0);
  return AwaitTurn();
}

// Returns 0 unless the write is a sync as well.
static int64_t BeginWrite(int file, int flags) {
  struct stat status;
  if (file <= STDERR_FILENO || fstat(file, &status) != 0 || !S_ISREG(status.st_mode)) return 0;
  // O_SYNC includes the bit of O_DSYNC.
  if (flags & (RWF_DSYNC | RWF_SYNC) || fcntl(file, F_GETFL) & O_DSYNC) return AwaitTurn();
  SetDirty(status.st_ino, 1);
  return 0;
}

int fsync(int file) {
  const int64_t end = BeginSync(file);
  return (int)EndAt(end, syscall(SYS_fsync, file));
}

int fdatasync(int file) {
  const int64_t end = BeginSync(file);
  return (int)EndAt(end, syscall(SYS_fdatasync, file));
}

int msync(void* address, size_t length, int flags) {
  const int64_t end = flags & MS_SYNC ? AwaitTurn() : 0;
  return (int)EndAt(end, syscall(SYS_msync, address, length, flags));
}

// Takes its turns one by one, so that the syncs of other threads get theirs in between.
int syncfs(int file) {
  int files = 0;
  for (int i = 0; i < kWords; ++i) {
    if (dirty[i] != 0) files += __builtin_popcountll(atomic_exchange(&dirty[i], 0));
  }
  int64_t end = AwaitTurn();
  while (--files > 0) end = AwaitTurn();
  return (int)EndAt(end, syscall(SYS_syncfs, file));
}

// Nothing is left to flush of a removed file.
int unlinkat(int directory, const char* path, int flags) {
  struct stat status;
  if (fstatat(directory, path, &status, AT_SYMLINK_NOFOLLOW) == 0 && status.st_nlink == 1) {
    SetDirty(status.st_ino, 0);
  }
  return (int)syscall(SYS_unlinkat, directory, path, flags);
}

int unlink(const char* path) { return unlinkat(AT_FDCWD, path, 0); }

ssize_t write(int file, const void* bytes, size_t length) {
  const int64_t end = BeginWrite(file, 0);
  return EndAt(end, syscall(SYS_write, file, bytes, length));
}

ssize_t writev(int file, const struct iovec* parts, int count) {
  const int64_t end = BeginWrite(file, 0);
  return EndAt(end, syscall(SYS_writev, file, parts, count));
}

ssize_t pwrite(int file, const void* bytes, size_t length, off_t offset) {
  const int64_t end = BeginWrite(file, 0);
  return EndAt(end, syscall(SYS_pwrite64, file, bytes, length, offset));
}

ssize_t pwritev(int file, const struct iovec* parts, int count, off_t offset) {
  const int64_t end = BeginWrite(file, 0);
  return EndAt(end, syscall(SYS_pwritev, file, parts, count, offset, 0L));
}

ssize_t pwritev2(int file, const struct iovec* parts, int count, off_t offset, int flags) {
  const int64_t end = BeginWrite(file, flags);
  return EndAt(end, syscall(SYS_pwritev2, file, parts, count, offset, 0L, flags));
}

ssize_t pwrite64(int file, const void* bytes, size_t length, off64_t offset) {
  return pwrite(file, bytes, length, offset);
}

ssize_t pwritev64(int file, const struct iovec* parts, int count, off64_t offset) {
  return pwritev(file, parts, count, offset);
}

ssize_t pwritev64v2(int file, const struct iovec* parts, int count, off64_t offset, int flags) {
  return pwritev2(file, parts, count, offset, flags);
}
