#include "cluster/runtime_directory.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

#include "absl/strings/str_format.h"
#include "base/posix/posix_error.h"
#include "cluster/cluster_directory.h"

namespace quorate {
namespace {

std::string RuntimeDirectoryPath() {
  const char* runtime = std::getenv("XDG_RUNTIME_DIR");
  struct stat found = {};
  // `sudo -E` brings that of another user.
  const bool has_own = runtime != nullptr && stat(runtime, &found) == 0 && found.st_uid == getuid();
  return has_own ? std::string(runtime) + "/quorate-clusters"
                 : absl::StrFormat("%s/quorate-clusters-%d", TemporaryBase(), getuid());
}

}  // namespace

absl::StatusOr<std::string> FindRuntimeDirectory() {
  std::string path = RuntimeDirectoryPath();
  struct stat found = {};
  if (lstat(path.c_str(), &found) != 0) return absl::NotFoundError(path + ": " + ErrnoText(errno));
  if (!S_ISDIR(found.st_mode) || found.st_uid != getuid() ||
      (found.st_mode & (S_IWGRP | S_IWOTH)) != 0) {
    return absl::FailedPreconditionError(path + ": not a directory private to this user");
  }
  return path;
}

absl::StatusOr<std::string> MakeRuntimeDirectory() {
  const std::string path = RuntimeDirectoryPath();
  if (mkdir(path.c_str(), S_IRWXU) != 0 && errno != EEXIST) {
    return absl::InternalError(path + ": " + ErrnoText(errno));
  }
  return FindRuntimeDirectory();
}

}  // namespace quorate
