// base/posix/posix_file_pages.h
//
// PosixFilePages: the page cache of Linux. Only base/posix includes this.
#pragma once

#include <atomic>
#include <memory>
#include <string>

#include "base/file_pages.h"
#include "base/posix/sync_watch.h"

namespace quorate {

// Thread-safe.
class PosixFilePages final : public FilePages {
 public:
  // The open file `fd`, its `path`, and `watch` outlive this. `watch` sees each Load; it may be
  // null.
  PosixFilePages(int fd, const std::string& path, SyncWatch* watch)
      : fd_(fd), path_(path), watch_(watch) {}

  int64_t InMemory(int64_t offset, int64_t length) const override;
  void Load(int64_t offset, int64_t length) const override;
  std::shared_ptr<void> WatchRead() const override;
  void Drop(int64_t offset, int64_t length) const override;
  void StartWriteback(int64_t offset, int64_t length) const override;

 private:
  const int fd_;
  const std::string& path_;
  SyncWatch* const watch_;
  // A Load did not show: the file system has a cache of its own, as ZFS has, or the read failed.
  mutable std::atomic<bool> is_never_cached_ = false;
};

}  // namespace quorate
