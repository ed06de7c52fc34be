// storage/wal/wal_reader.h
//
// Reads the entries of a write-ahead log that count, and tells a torn last group from a disk fault.
// Each group was synced before the next one was written. So a bad group is a fault if a later one
// is valid, or if the state or the next generation knows of more bytes.
//
// BLOCKS. It changes nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "storage/wal/wal_format.h"

namespace quorate {

// Gets an entry and its batches, which are valid during the call. An error ends the reading.
using WalVisitor = absl::FunctionRef<absl::Status(const WalEntry&, std::string_view batches)>;

// Visits the readable entries of the WAL in `directory`, in order. Returns a description of what is
// missing, reverted or corrupt; empty if nothing is. `suffix`: as given to RemoveWal, for a WAL
// that was kept. ERRORS: as FileSystem or `visit`.
absl::StatusOr<std::string> ReadWal(FileSystem& files, const std::string& directory,
                                    WalVisitor visit, std::string_view suffix = {});

// The nonce in the state of the directory's WAL; nullopt if that cannot be read.
std::optional<uint64_t> ReadWalNonce(FileSystem& files, const std::string& directory);

}  // namespace quorate
