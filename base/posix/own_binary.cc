#include "base/posix/own_binary.h"

#include <limits.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <cerrno>

#include "base/posix/package_loader.h"
#include "base/posix/posix_error.h"

namespace quorate {
namespace {

constexpr std::string_view kLoaderOfPackage = kPackageLoader;

}  // namespace

std::string BinaryOf(std::string_view executable) {
  if (!executable.ends_with(kLoaderOfPackage)) return std::string(executable);
  executable.remove_suffix(kLoaderOfPackage.size());
  return std::string(executable) + "/bin/quorate";
}

std::string OwnBinary() {
  char path[PATH_MAX];
  const ssize_t length = readlink("/proc/self/exe", path, sizeof(path));
  return length > 0 ? BinaryOf({path, static_cast<size_t>(length)}) : "quorate";
}

absl::Status ReplaceProcess(const std::string& binary, char** argv) {
  execv(binary.c_str(), argv);
  return FileError(errno, "run", binary);
}

void TakeOwnName(const char* started_as) {
  const std::string_view path = started_as;
  const std::string name(path.substr(path.rfind('/') + 1));  // npos + 1 is the beginning
  prctl(PR_SET_NAME, name.c_str());
}

}  // namespace quorate
