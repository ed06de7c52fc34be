#include "base/posix/posix_file_pages.h"

#include <fcntl.h>
#include <glog/logging.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <vector>

#include "base/posix/posix_error.h"

namespace quorate {

// By mincore: a read with RWF_NOWAIT would see one page only, and begin to read ahead on this
// thread.
int64_t PosixFilePages::InMemory(int64_t offset, int64_t length) const {
  static const int64_t kPage = sysconf(_SC_PAGESIZE);
  if (is_never_cached_) return length;
  const int64_t begin = offset / kPage * kPage;
  const auto mapped = static_cast<size_t>(offset + length - begin);
  void* const start = mmap(nullptr, mapped, PROT_READ, MAP_SHARED, fd_, begin);
  if (start == MAP_FAILED) return length;
  std::vector<unsigned char> pages((mapped + kPage - 1) / kPage);
  const bool is_told = mincore(start, mapped, pages.data()) == 0;
  if (!is_told) {
    LOG_FIRST_N(WARNING, 1) << "mincore: " << ErrnoText(errno)
                            << "; all clients will wait while records are read from the disk";
  }
  munmap(start, mapped);
  if (!is_told) return length;
  const auto missing =
      std::ranges::find_if(pages, [](unsigned char page) { return page % 2 == 0; });
  return std::clamp<int64_t>(begin + (missing - pages.begin()) * kPage - offset, 0, length);
}

// Sending to nowhere copies nothing. Unlike readahead(2) it waits for the pages, and makes large
// ones.
void PosixFilePages::Load(int64_t offset, int64_t length) const {
  const int nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
  if (nowhere < 0) return;
  const SyncWatch::Scope watched(watch_, path_, SyncWatch::Call::kRead);
  const off_t end = offset + length;
  for (off_t at = offset; at < end;) {
    if (sendfile(nowhere, fd_, &at, static_cast<size_t>(end - at)) <= 0) break;
  }
  close(nowhere);
  if (InMemory(end - 1, 1) == 0) is_never_cached_ = true;
}

std::shared_ptr<void> PosixFilePages::WatchRead() const {
  return std::make_shared<SyncWatch::Scope>(watch_, path_, SyncWatch::Call::kRead);
}

void PosixFilePages::Drop(int64_t offset, int64_t length) const {
  static_cast<void>(posix_fadvise(fd_, offset, length, POSIX_FADV_DONTNEED));
}

// A flag that waits would take the file's error away from the next sync.
void PosixFilePages::StartWriteback(int64_t offset, int64_t length) const {
  const SyncWatch::Scope watched(watch_, path_, SyncWatch::Call::kWrite);
  static_cast<void>(sync_file_range(fd_, offset, length, SYNC_FILE_RANGE_WRITE));
}

}  // namespace quorate
