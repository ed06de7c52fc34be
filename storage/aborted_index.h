// storage/aborted_index.h
//
// AbortedIndex has the aborted transactions whose markers are in one segment. A sealed segment
// drops them from memory, and keeps only the checksum that its .txnindex file must have.
//
// Thread-compatible: owned by a Segment.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "storage/log_types.h"

namespace quorate {

// The transaction index of one segment. At first nothing is known of it.
class AbortedIndex {
 public:
  using List = std::vector<AbortedTransaction>;

  // From now on it is in memory, and empty.
  void Clear() { list_.emplace(); }
  void Add(const AbortedTransaction& transaction);
  // Forgets the transactions whose markers are at or above `end`.
  void TruncateTo(Offset end);
  // REQUIRES: the file is up to date.
  void Unload();
  void ExpectCrc(uint32_t crc) { crc_ = crc; }

  // Whether Load has to read the file.
  bool is_on_disk() const;
  // The result is valid until the next change.
  // BLOCKS if is_on_disk(). ERRORS: kDataLoss if the file has another checksum; else as FileSystem.
  absl::StatusOr<std::span<const AbortedTransaction>> Load(FileSystem* files,
                                                           const std::string& path);
  // Null unless it is in memory.
  const List* loaded() const { return list_ ? &*list_ : nullptr; }
  // REQUIRES: it has been in memory, or ExpectCrc was called.
  uint32_t Crc() const;

 private:
  std::optional<List> list_;
  std::optional<uint32_t> crc_;  // while list_ is not loaded
};

}  // namespace quorate
