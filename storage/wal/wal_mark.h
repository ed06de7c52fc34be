// storage/wal/wal_mark.h
//
// While a log directory has a write-ahead log, the version in its meta.properties names it.
// Releases that would ignore the WAL therefore refuse the directory, and a start notices if the WAL
// is gone or is another one.
//
// All functions BLOCK. ERRORS: as FileSystem. Without meta.properties there is no mark.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"

namespace quorate {

// The WAL's nonce follows. Earlier releases print the value when they refuse the directory.
inline constexpr std::string_view kVersionWithWal =
    "2 (has a write-ahead log; use Quorate 0.3.0, and do not format) ";

// The nonce of the directory's WAL; nullopt if the directory is not marked.
absl::StatusOr<std::optional<uint64_t>> ReadWalMark(FileSystem& files,
                                                    const std::string& directory);
// DURABLE: when OK.
absl::Status SetWalMark(FileSystem& files, const std::string& directory,
                        std::optional<uint64_t> nonce);

// Whether the log directory may have records that only a start puts into its segments.
bool HasWal(FileSystem& files, const std::string& directory);
// Removes the WAL's mark and files. `suffix`: if not empty, the files are
// kept under their names with it. REQUIRES: no entry is needed. DURABLE: when OK.
absl::Status RemoveWal(FileSystem& files, const std::string& directory,
                       std::string_view suffix = {});

}  // namespace quorate
