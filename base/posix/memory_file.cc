#include "base/posix/memory_file.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "base/check.h"
#include "base/posix/posix_error.h"

namespace quorate {

MemoryFile::~MemoryFile() {
  if (descriptor_ >= 0) close(descriptor_);
}

absl::Status MemoryFile::Replace(std::string_view bytes) {
  const int next = memfd_create("quorate", MFD_CLOEXEC);
  if (next < 0) return FileError(errno, "create", "a file in memory");
  ++version_;
  const std::array<timespec, 2> times = {{{version_, 0}, {version_, 0}}};
  errno = ENOSPC;  // for a short write
  const bool is_done = write(next, bytes.data(), bytes.size()) == std::ssize(bytes) &&
                       futimens(next, times.data()) == 0 &&
                       (descriptor_ < 0 || dup3(next, descriptor_, O_CLOEXEC) >= 0);
  absl::Status status = is_done ? absl::OkStatus() : FileError(errno, "write", "a file in memory");
  if (is_done && descriptor_ < 0) {
    descriptor_ = next;
  } else {
    close(next);
  }
  return status;
}

std::string MemoryFile::path() const {
  QCHECK(descriptor_ >= 0);
  return "/proc/self/fd/" + std::to_string(descriptor_);
}

}  // namespace quorate
