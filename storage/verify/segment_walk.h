// storage/verify/segment_walk.h
//
// SegmentWalk reads a segment file from front to back, and goes on behind damage: each byte belongs
// to a batch with a right CRC, to a damaged stretch, or to zeros at the file's end. It writes
// nothing.
//
// Thread-compatible. Calls BLOCK.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "storage/batch_reader.h"
#include "storage/records/record_batch.h"

namespace quorate {

class SegmentWalk {
 public:
  struct Piece {
    int64_t begin = 0;  // bytes [begin, end) of the file
    int64_t end = 0;
    std::optional<RecordBatchView> batch;  // valid until the next call; nullopt: damage
    std::string why;                       // what is wrong at `begin`
    bool is_zeros = false;  // no damage in a log that is in use, or was killed: zeros_ahead.h
  };

  // `base`: of the segment. `size`: of the file.
  SegmentWalk(std::shared_ptr<const File> file, Offset base, int64_t size);

  // nullopt at the end. ERRORS: as File::ReadAt.
  absl::StatusOr<std::optional<Piece>> Next();
  // The base offset in the header at the walk's position; nullopt if no header is there.
  absl::StatusOr<std::optional<Offset>> PeekOffset() const;
  // The first position behind `begin` at which a later batch of this segment is; else the size.
  absl::StatusOr<int64_t> FindBatchBehind(int64_t begin) const;

 private:
  // The batch at position_, or what is wrong there.
  absl::StatusOr<Piece> ReadPiece();
  absl::StatusOr<bool> IsLaterBatchAt(int64_t position) const;

  const std::shared_ptr<const File> file_;
  const Offset base_;
  const int64_t size_;
  Offset next_;  // behind the last batch, unless that had an impossible offset
  int64_t position_ = 0;
  std::optional<BatchReader> reader_;
};

}  // namespace quorate
