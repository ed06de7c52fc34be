// base/posix/record_lock.h
//
// Finds the locks that Java programs take, which FileSystem::Lock does not see.
//
// Thread-safe.
#pragma once

#include <string>

namespace quorate {

// True if another process holds a POSIX record lock on the file. Changes nothing.
bool HasRecordLock(const std::string& path);

}  // namespace quorate
