// storage/batch_reader.h
//
// BatchReader reads the batches of a range of a segment file from front to back: only their
// headers, or whole batches.
//
// Thread-compatible. Reading may BLOCK on cold pages.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "storage/records/record_batch.h"

namespace quorate {

// The size in bytes of each read when a segment is scanned for a batch.
inline constexpr size_t kScanChunk = 64 << 10;

class BatchReader {
 public:
  enum class Found {
    kBatch,  // batch() and position() tell
    kEnd,    // the range ends here
    kBad,    // no batch at position(): bad() says why
  };

  // Reads [position, end) of `file`, at least `chunk` bytes at a time. `position` may come from a
  // damaged index; if it is below 0, no batch is found.
  BatchReader(std::shared_ptr<const File> file, int64_t position, int64_t end, size_t chunk)
      : file_(std::move(file)), next_(position), end_(end), chunk_(chunk) {}

  // For a reader on a pool: a read that hangs counts as a stall of its disk.
  void WatchReads() { is_watched_ = true; }

  // Goes to the next batch. batch() is then the batch's header, or, if `whole`, the whole batch
  // (CRC not checked). The view is valid until the next call.
  // ERRORS: of File::ReadAt; a malformed batch is not an error: the result is kBad.
  absl::StatusOr<Found> Next(bool whole);

  // Loads the rest of the batch that Next(false) found. ERRORS: of File::ReadAt; kDataLoss if the
  // file has been cut since.
  absl::Status LoadWhole();

  // REQUIRES: Next returned kBatch.
  const RecordBatchView& batch() const { return *batch_; }
  // Position in the file at which the batch (or the bad bytes) begins.
  int64_t position() const { return position_; }
  // Why there is no batch.
  const std::string& bad() const { return bad_; }

 private:
  // Loads [position, position + length) into the buffer; false if the file ends before.
  absl::StatusOr<bool> Fill(int64_t position, size_t length);
  std::string_view View(int64_t position, size_t length) const {
    return {buffer_.get() + (position - buffer_at_), length};
  }

  std::shared_ptr<const File> file_;
  int64_t next_;  // where the next batch begins
  int64_t end_;
  size_t chunk_;
  bool is_watched_ = false;
  int64_t position_ = 0;
  std::optional<RecordBatchView> batch_;
  std::string bad_;
  std::unique_ptr<char[]> buffer_;  // bytes of the file ...
  size_t buffer_room_ = 0;
  size_t buffer_size_ = 0;
  int64_t buffer_at_ = 0;  // ... from here on
};

}  // namespace quorate
