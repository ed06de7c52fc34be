// Preloaded into a server, with QUORATE_DISK naming a directory D. Keeps in D.synced what a power
// cut would leave of D; harness/faults/power.py reads it.
//   ID      A file's bytes at its last sync, or a directory's lines "ID NAME" at its last sync.
//   ID.pin  A hard link, so that no other file gets the inode.
//   root    A symbolic link to the ID of D. If it is missing at the start, all of D counts as synced.
// An ID starts with 'f' for a file and 'd' for a directory. Syncs below D skip the real disk.
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { kIdBytes = 80, kChunkBytes = 1 << 16, kSyncMicros = 1000 };

static char disk[PATH_MAX];
static int synced;  // D.synced
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static int Must(long result) {
  if (result >= 0) return (int)result;
  perror("power_cut.c");
  abort();
}

static void NameDescriptor(int file, char* name) { sprintf(name, "/proc/self/fd/%d", file); }

static int IsOnDisk(int file) {
  char name[kIdBytes], path[PATH_MAX] = "";
  NameDescriptor(file, name);
  const size_t length = strlen(disk);
  return readlink(name, path, sizeof path - 1) > 0 && strncmp(path, disk, length) == 0 &&
         (path[length] == '/' || path[length] == '\0');
}

// The caller's descriptor may be write-only.
static int Reopen(int file) {
  char name[kIdBytes];
  NameDescriptor(file, name);
  return Must(open(name, O_RDONLY | O_CLOEXEC));
}

static void Identify(int file, char* id) {
  struct statx found = {0};
  Must(statx(file, "", AT_EMPTY_PATH, STATX_TYPE | STATX_INO | STATX_BTIME, &found));
  sprintf(id, "%c%llu-%lld.%u", S_ISDIR(found.stx_mode) ? 'd' : 'f', found.stx_ino,
          found.stx_btime.tv_sec, found.stx_btime.tv_nsec);
  char name[kIdBytes], pin[kIdBytes + 4];
  NameDescriptor(file, name);
  sprintf(pin, "%s.pin", id);
  if (id[0] == 'f') linkat(AT_FDCWD, name, synced, pin, AT_SYMLINK_FOLLOW);  // It may exist.
}

// Compares all bytes, so it does not matter which call has written them.
static void KeepFile(int file, const char* id, off_t size) {
  static char now[kChunkBytes], before[kChunkBytes];
  const int from = Reopen(file), to = Must(openat(synced, id, O_RDWR | O_CREAT | O_CLOEXEC, 0644));
  off_t at = 0;
  for (int got; at < size; at += got) {
    got = Must(pread(from, now, size - at < kChunkBytes ? size - at : kChunkBytes, at));
    if (got == 0) break;
    if (pread(to, before, got, at) != got || memcmp(now, before, got) != 0)
      Must(pwrite(to, now, got, at) == got ? 0 : -1);
  }
  if (lseek(to, 0, SEEK_END) > at) Must(ftruncate(to, at));
  close(from);
  close(to);
}

static void Keep(int file, off_t size, int is_recursive);

// Returns 0 if an entry was renamed or removed meanwhile.
static int TryToKeepDirectory(int file, const char* id, int is_recursive) {
  char draft[kIdBytes + 4], child_id[kIdBytes];
  sprintf(draft, "%s.new", id);
  FILE* const list =
      fdopen(Must(openat(synced, draft, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644)), "w");
  DIR* const directory = fdopendir(Reopen(file));
  int child = 0;
  for (const struct dirent* entry; child >= 0 && (entry = readdir(directory));) {
    if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0) continue;
    child = openat(file, entry->d_name, O_RDONLY | O_CLOEXEC);
    if (child < 0 && errno == ENOENT) break;
    Identify(Must(child), child_id);
    fprintf(list, "%s %s\n", child_id, entry->d_name);
    if (is_recursive) Keep(child, LONG_MAX, 1);
    close(child);
  }
  closedir(directory);
  Must(fclose(list));
  return child >= 0 && Must(renameat(synced, draft, synced, id)) == 0;
}

static void Keep(int file, off_t size, int is_recursive) {
  char id[kIdBytes];
  Identify(file, id);
  if (id[0] == 'f') return KeepFile(file, id, size);
  while (!TryToKeepDirectory(file, id, is_recursive)) continue;
}

// What is appended during a sync does not count as synced.
static int Sync(int file, int is_recursive) {
  struct stat before;
  Must(fstat(file, &before));
  usleep(kSyncMicros);
  pthread_mutex_lock(&mutex);
  Keep(file, before.st_size, is_recursive);
  pthread_mutex_unlock(&mutex);
  return 0;
}

static int SyncDisk(char* id) {
  const int root = Must(open(disk, O_RDONLY | O_CLOEXEC));
  Sync(root, 1);
  Identify(root, id);
  return close(root);
}

__attribute__((constructor)) static void PowerOn(void) {
  char name[PATH_MAX + 8], id[kIdBytes];
  Must(realpath(getenv("QUORATE_DISK"), disk) ? 0 : -1);
  sprintf(name, "%s.synced", disk);
  mkdir(name, 0755);
  synced = Must(open(name, O_RDONLY | O_CLOEXEC));
  if (faccessat(synced, "root", F_OK, 0) == 0) return;
  SyncDisk(id);
  Must(symlinkat(id, synced, "root"));
}

int fsync(int file) { return IsOnDisk(file) ? Sync(file, 0) : (int)syscall(SYS_fsync, file); }

int fdatasync(int file) { return fsync(file); }

int syncfs(int file) {
  char id[kIdBytes];
  return IsOnDisk(file) ? SyncDisk(id) : (int)syscall(SYS_syncfs, file);
}
