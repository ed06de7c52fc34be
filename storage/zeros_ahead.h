// storage/zeros_ahead.h
//
// ZerosAhead says when a write to a segment is followed by zeros, up to the end of a block. The
// kernel then makes the block's pages at once, and the next writes find them. That takes less than
// half the time of making them one by one.
//
//   file:  [ batches ......................... )[ zeros )
//          |   block   |   block   |   block    ...     |
//
// A slow log gets none: its zeros would reach the disk before the batches that replace them.
//
// Thread-compatible: owned by a Segment. Format: storage/FORMAT.md#segments.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/file_system.h"

namespace quorate {

class ZerosAhead {
 public:
  // File systems spend time on all of a larger block at each write into it.
  static constexpr int64_t kLargestBlock = 64 << 10;
  // A log is fast if it has filled the last block within so long.
  static constexpr WallMillis kFastMs = 1000;

  struct Rule {
    int64_t block_bytes = 0;  // at most kLargestBlock; 0: no zeros
    WallMillis now = 0;
    // The last block below this size gets none: a small write that rolls finds none to cut.
    int64_t segment_bytes = INT64_MAX;
  };

  // What is to follow a write of the bytes [begin, end) of the file; nothing beyond `most_end`.
  std::string_view Behind(int64_t begin, int64_t end, int64_t most_end, const Rule& rule);
  // The file ends with its last batch again.
  void OnCut() { *this = ZerosAhead(); }
  // True if zeros may follow the first `size` bytes of the file.
  bool MayFollow(int64_t size) const { return end_ > size; }

 private:
  std::optional<WallMillis> block_begun_;
  int64_t end_ = 0;  // of the last zeros
};

// True if the bytes from `position` to `size`, the end of `file`, can be such zeros.
// ERRORS: as File::ReadAt.
absl::StatusOr<bool> AreZerosAhead(const File& file, int64_t position, int64_t size);

}  // namespace quorate
