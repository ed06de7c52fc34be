// storage/inspect/index_check.h
//
// IndexCheck compares the offset index and the time index of a segment with its batches, and
// computes both anew. An index may have any spacing, so only its entries are compared.
//
// Pure. Format: storage/FORMAT.md#indexes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "base/ids.h"
#include "storage/segment.h"
#include "storage/sparse_index.h"

namespace quorate {

// The bytes of an index without the zeros that Apache Kafka keeps behind those of an active
// segment.
std::string WithoutPadding(std::string index, size_t entry_bytes);

class IndexCheck {
 public:
  // The bytes of the two files.
  IndexCheck(Offset base, std::string offsets, std::string times);

  // Each batch of the segment, in order.
  void Add(const BatchFacts& batch);
  // After the last one. `is_sealed`: the time index has to end with the newest time.
  void Finish(bool is_sealed);

  struct Result {
    std::string wrong;  // the first entry that does not fit; empty: none
    std::string bytes;  // computed from the batches
  };
  const Result& offsets() const { return offsets_; }
  const Result& times() const { return times_; }

 private:
  void CompareOffsets(const BatchFacts& batch);
  void CompareTimes(const BatchFacts& batch);

  OffsetIndex found_offsets_;
  TimeIndex found_times_;
  size_t next_offset_ = 0;  // entries that are compared
  size_t next_time_ = 0;
  OffsetIndex new_offsets_;
  TimeIndex new_times_;
  TimeIndexEntry newest_{kNoTimestamp, kNoOffset};
  int64_t bytes_since_entry_ = 0;
  bool is_at_entry_ = false;  // the batch at the position of entry next_offset_ has come
  Result offsets_;
  Result times_;
};

}  // namespace quorate
