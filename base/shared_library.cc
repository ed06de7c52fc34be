#include "base/shared_library.h"

#include <dlfcn.h>

#include "absl/strings/str_format.h"

namespace quorate {

SharedLibrary::SharedLibrary(const char* file, const char* package)
    : package_(package), handle_(dlopen(file, RTLD_NOW | RTLD_LOCAL)) {
  if (handle_ == nullptr) Fail();
}

void* SharedLibrary::Find(const char* symbol) {
  if (!status_.ok()) return nullptr;
  void* const address = dlsym(handle_, symbol);
  if (address == nullptr) Fail();
  return address;
}

void SharedLibrary::Fail() {
  status_ = absl::FailedPreconditionError(
      absl::StrFormat("cannot load a library (%s); install the package %s", dlerror(), package_));
}

}  // namespace quorate
