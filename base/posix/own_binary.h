// base/posix/own_binary.h
#pragma once

#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace quorate {

// The file that starts this program anew, for processes that start further ones of their own kind.
std::string OwnBinary();

// The same for a process whose executable (/proc/self/exe) is `executable`. A package that brings
// its own C library has its loader run the program, so the loader is the executable: then it is
// bin/quorate of that package, see cli/launcher. Pure.
std::string BinaryOf(std::string_view executable);

// Replaces this process by `binary`, with main's `argv` and the same environment. It returns only
// with the error that prevented this.
absl::Status ReplaceProcess(const std::string& binary, char** argv);

// Gives the process the name that it was started by, as `ps`, `top` and `pkill` know it; else that
// is the loader's. REQUIRES: the main thread.
void TakeOwnName(const char* started_as);

}  // namespace quorate
