// base/shared_library.h
//
// Loads a library when a feature first needs it, so that other processes do not pay for it.
//
//   struct Zlib {
//     SharedLibrary library{"libz.so.1", "zlib1g"};
//     Q_LIBRARY_FUNCTION(inflate);
//   };
//   Q_ASSIGN_OR_RETURN(const Zlib* zlib, LoadLibrary<Zlib>());
//
// deploy/packager/bundle.py lists these libraries, because ldd does not see them.
#pragma once

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace quorate {

// A library that stays loaded until the process ends. Thread-compatible.
class SharedLibrary {
 public:
  // `package` is the Debian package that provides `file`. BLOCKS.
  SharedLibrary(const char* file, const char* package);

  // Null if the library or the symbol is missing; status() is kFailedPrecondition then.
  void* Find(const char* symbol);
  const absl::Status& status() const { return status_; }

 private:
  void Fail();

  const char* const package_;
  void* const handle_;
  absl::Status status_;
};

// Declares a member that points to the function `name` of the member `library`.
// NOLINTBEGIN(bugprone-macro-parentheses): the argument is a declared name.
#define Q_LIBRARY_FUNCTION(name) \
  decltype(&::name) name = reinterpret_cast<decltype(&::name)>(library.Find(#name))
// NOLINTEND(bugprone-macro-parentheses)

// The process's one instance of `Functions`. Thread-safe.
template <typename Functions>
absl::StatusOr<const Functions*> LoadLibrary() {
  static const auto* const kFunctions = new Functions();
  if (!kFunctions->library.status().ok()) return kFunctions->library.status();
  return kFunctions;
}

}  // namespace quorate
