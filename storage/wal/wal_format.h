// storage/wal/wal_format.h
//
// The bytes of a write-ahead log (WAL): its state file, and the groups of entries in its two data
// files. An entry repeats one write to a segment.
//
//   wal.0   [ group: entry entry ... padding ][ group ] ...     generations 0, 2, 4, ...
//   wal.1   the same                                            generations 1, 3, 5, ...
//
// Pure. Format: storage/FORMAT.md#write-ahead-log.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/ids.h"
#include "base/uuid.h"

namespace quorate {

inline constexpr char kWalStateName[] = "wal.state";
// Groups begin and end at multiples of this, so that a write never touches an earlier group.
inline constexpr int64_t kWalBlockBytes = 4096;
inline constexpr size_t kWalGroupHeaderBytes = 40;
// Including its header and padding.
inline constexpr int64_t kWalMaxGroupBytes = 12 << 20;

// The data file of a generation.
std::string WalFileName(int64_t generation);
bool IsWalDataFile(std::string_view path);

// Everything of an entry but its batches. The view is valid as long as its source.
struct WalEntry {
  uint64_t stream = 0;   // all entries of a log, until they are voided
  std::string_view log;  // the name of its directory
  Uuid topic_id;
  Offset segment{0};
  bool is_first_segment = false;  // the log had no earlier one
  int64_t position = 0;           // in the segment's file
  Offset flushed{0};              // the log's own files were synced up to here; 0: unknown
  bool operator==(const WalEntry&) const = default;
};

// What an entry takes in a group.
size_t WalEntryBytes(const WalEntry& entry, size_t batch_bytes);
// Writes an entry to `out`, which has room for it. It ends with its batches, which are `pieces`.
void StoreWalEntry(const WalEntry& entry, std::span<const std::string_view> pieces, char* out);
// Removes the first entry from `entries`, and returns its batches; nullopt if it is malformed.
std::optional<std::string_view> TakeWalEntry(std::string_view* entries, WalEntry* entry);

// Says where a group belongs, so that no stale or misplaced one passes for it.
struct WalGroupHeader {
  uint64_t nonce = 0;  // of the WAL; records cannot imitate it
  int64_t generation = 0;
  int64_t position = 0;        // in its file
  int64_t previous_bytes = 0;  // the final length of the generation before
  int64_t bytes = 0;           // of the group, without its padding
};

constexpr int64_t WalPadded(int64_t bytes) {
  return (bytes + kWalBlockBytes - 1) / kWalBlockBytes * kWalBlockBytes;
}
// Returns the bytes that precede `entries`, with the checksum of both.
// REQUIRES: header.bytes counts both.
std::array<char, kWalGroupHeaderBytes> SealWalGroup(const WalGroupHeader& header,
                                                    std::span<const SharedBytes> entries);
// Checks only that the length is possible.
std::optional<WalGroupHeader> ParseWalGroupHeader(std::string_view bytes);
// `group` is without its padding.
bool HasValidWalChecksum(std::string_view group);

// Which entries count: those of the generations `oldest` and `oldest + 1`, unless they are voided.
struct WalState {
  uint64_t nonce = 0;
  int64_t oldest = 0;
  std::array<int64_t, 2> synced_bytes = {0, 0};  // of these generations, at least
  std::array<int64_t, 2> file_bytes = {0, 0};    // the sizes of wal.0 and wal.1, at least
  std::set<uint64_t> voided;                     // streams

  std::string Serialize() const;
  // nullopt if it is corrupt, or of a later format.
  static std::optional<WalState> Parse(std::string_view bytes);
  bool operator==(const WalState&) const = default;
};

}  // namespace quorate
