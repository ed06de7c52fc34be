#include "base/posix/record_lock.h"

#include <fcntl.h>
#include <unistd.h>

#include <string>

namespace quorate {

bool HasRecordLock(const std::string& path) {
  const int descriptor = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return false;
  struct flock lock {};
  lock.l_type = F_WRLCK;
  const bool is_locked = fcntl(descriptor, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
  close(descriptor);
  return is_locked;
}

}  // namespace quorate
