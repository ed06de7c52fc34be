// base/posix/package_loader.h
//
// The C library's loader within a package, which cli/launcher starts.
#pragma once

namespace quorate {

#if defined(__x86_64__)
inline constexpr char kPackageLoader[] = "/lib/ld-linux-x86-64.so.2";
#elif defined(__aarch64__)
inline constexpr char kPackageLoader[] = "/lib/ld-linux-aarch64.so.1";
#else
#error "Quorate supports x86-64 and ARM64"
#endif

}  // namespace quorate
