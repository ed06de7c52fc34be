// base/posix/allocator.h
//
// Tunes the memory allocator of this process.
//
// Thread-safe.
#pragma once

namespace quorate {

// For a process in which several request buffers are in flight between threads. By default, glibc
// returns them to the kernel after each burst, and the next burst pays a fault for every page.
void RetainFreedBuffers();

}  // namespace quorate
