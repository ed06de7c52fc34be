// storage/known_batches.h
//
// KnownBatches remembers where some batches of a segment lie, so that a read need not look for them
// in the file: the last ones that were written, for readers of the tail, and the last few that were
// looked for, as a reader goes on where it has stopped.
//
// Thread-compatible: owned by a Segment.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/ids.h"

namespace quorate {

// The bytes and offsets of a batch.
struct BatchExtent {
  int64_t position = 0;  // in the segment file
  int64_t size = 0;      // bytes
  Offset base_offset;
  Offset last_offset;  // inclusive
};

class KnownBatches {
 public:
  // At least half as many are known.
  static constexpr size_t kMostWritten = 64;
  static constexpr size_t kMostFound = 8;

  explicit KnownBatches(Offset segment) : segment_(segment) {}

  // REQUIRES: it lies behind all that were written before.
  void NoteWritten(const BatchExtent& batch);
  void NoteFound(const BatchExtent& batch);
  // Frees the memory too.
  void Forget() { *this = KnownBatches(segment_); }

  // The batch that has this offset, or this byte of the file; nullopt: it is not known.
  std::optional<BatchExtent> Holding(Offset offset) const;
  std::optional<BatchExtent> Across(int64_t byte) const;

 private:
  // Both ranges are half-open; offsets count from the segment's base.
  struct Entry {
    uint32_t begin_byte = 0;
    uint32_t end_byte = 0;
    uint32_t begin_offset = 0;
    uint32_t end_offset = 0;
  };
  using Field = uint32_t Entry::*;

  // nullopt for a header so damaged that its numbers do not fit.
  std::optional<Entry> EntryOf(const BatchExtent& batch) const;
  std::optional<BatchExtent> Find(int64_t value, Field begin, Field end) const;

  Offset segment_;
  std::vector<Entry> written_;  // in order
  std::vector<Entry> found_;
};

}  // namespace quorate
