// storage/records/record_frames.h
//
// RecordFrames walks the records of a batch by their frames alone: sizes, times, whether there is a
// key. It decompresses piece by piece and copies nothing, whatever the batch expands to.
// (RecordIterator gives the records themselves.)
//
//   for (RecordFrames frames(batch); frames.Next();) use(frames.timestamp());
//   // frames.status() tells if that was all of them
//
// SurveyRecords returns what a leader has to know about a batch before it acknowledges it.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "storage/records/compression.h"
#include "storage/records/record_batch.h"

namespace quorate {

class RecordFrames {
 public:
  // The bytes of `batch` have to outlive this object. The caller checks the CRC. At most
  // `max_bytes` of records are read.
  explicit RecordFrames(const RecordBatchView& batch, int64_t max_bytes = INT64_MAX);

  // Goes to the next record. False after the last one, and on an error.
  bool Next();
  // kDataLoss: bytes that do not decompress, a malformed record, fewer or more records than the
  // header says. kResourceExhausted: max_bytes were not enough. kInvalidArgument: unknown codec.
  const absl::Status& status() const { return status_; }

  // Of the current record. REQUIRES: Next() returned true.
  int32_t offset_delta() const { return offset_delta_; }
  // As its producer wrote it, whatever the batch's timestamp type; kNoTimestamp: none.
  WallMillis timestamp() const { return timestamp_; }
  bool has_key() const { return has_key_; }

 private:
  bool Fail(absl::Status why);
  bool Malformed(const char* what);
  // Makes the next piece current; false at the end of the stream and on an error.
  bool Refill();
  bool TakeByte(uint8_t* byte);
  // A zigzag varint of at most `max_length` bytes.
  bool TakeVarint(int max_length, int64_t* value);
  bool Skip(int64_t count);
  // A length and so many bytes; sets `*null` where -1 stands for null.
  bool SkipBytes(int64_t end, bool* null);
  bool TakeHeaders(int64_t end);
  bool AtEnd();
  int64_t position() const { return before_ + (at_ - piece_.data()); }

  const RecordBatchView batch_;
  const int64_t max_bytes_;
  std::unique_ptr<Decompressor> source_;
  std::string_view piece_;
  const char* at_ = nullptr;  // in piece_
  int64_t before_ = 0;        // bytes of earlier pieces
  int32_t left_;              // records still to come
  absl::Status status_;

  int32_t offset_delta_ = -1;
  WallMillis timestamp_ = kNoTimestamp;
  bool has_key_ = false;
};

// Facts about the records of a batch. `..._at` is the number of a record in its batch, from 0; -1
// if there is none.
struct RecordFacts {
  // Among the records that have a time.
  WallMillis newest = kNoTimestamp;
  int32_t newest_at = -1;
  WallMillis oldest = kNoTimestamp;
  int32_t oldest_at = -1;
  int32_t without_key_at = -1;  // the first one
  bool operator==(const RecordFacts&) const = default;
};

// Reads all records of a batch that has one for each of its offsets.
// ERRORS: as RecordFrames::status; kDataLoss also for offsets that are not in order.
absl::StatusOr<RecordFacts> SurveyRecords(const RecordBatchView& batch,
                                          int64_t max_bytes = INT64_MAX);

// The same, by RecordFrames alone: slower for a batch that is not compressed.
absl::StatusOr<RecordFacts> SurveyFrames(const RecordBatchView& batch, int64_t max_bytes);

}  // namespace quorate
