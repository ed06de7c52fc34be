#include "storage/verify/segment_walk.h"

#include <algorithm>
#include <utility>

#include "base/byte_order.h"
#include "base/status_macros.h"
#include "storage/zeros_ahead.h"

namespace quorate {
namespace {

constexpr size_t kChunkBytes = 1 << 20;
constexpr int64_t kHeaderBytes = kBatchHeaderBytes;
constexpr size_t kLengthFieldAt = 8;
constexpr size_t kMagicFieldAt = 16;

absl::Status Validate(const RecordBatchView& batch) {
  return ValidateBatch(batch, BatchLimits{}, BatchOrigin{/*compacted_allowed=*/true});
}

absl::StatusOr<std::string> Read(const File& file, int64_t position, size_t length) {
  std::string bytes(length, '\0');
  Q_ASSIGN_OR_RETURN(const size_t read, file.ReadAt(position, bytes.data(), length));
  bytes.resize(read);
  return bytes;
}

}  // namespace

SegmentWalk::SegmentWalk(std::shared_ptr<const File> file, Offset base, int64_t size)
    : file_(std::move(file)), base_(base), size_(size), next_(base) {
  reader_.emplace(file_, 0, size_, kChunkBytes);
}

absl::StatusOr<SegmentWalk::Piece> SegmentWalk::ReadPiece() {
  Piece piece{.begin = position_, .end = size_, .batch = std::nullopt, .why = {}};
  Q_ASSIGN_OR_RETURN(const BatchReader::Found found, reader_->Next(/*whole=*/true));
  if (found != BatchReader::Found::kBatch) {
    piece.why = reader_->bad();
  } else if (const absl::Status valid = Validate(reader_->batch()); !valid.ok()) {
    piece.why = std::string(valid.message());
  } else {
    piece.batch = reader_->batch();
    position_ = piece.end = piece.begin + piece.batch->size_bytes();
    // Not by its offset, which no CRC covers.
    next_ = next_ + piece.batch->last_offset_delta() + 1;
  }
  return piece;
}

absl::StatusOr<std::optional<SegmentWalk::Piece>> SegmentWalk::Next() {
  if (position_ >= size_) return std::nullopt;
  Q_ASSIGN_OR_RETURN(Piece piece, ReadPiece());
  if (piece.batch) return piece;
  Q_ASSIGN_OR_RETURN(piece.is_zeros, AreZerosAhead(*file_, position_, size_));
  if (piece.is_zeros) {
    position_ = size_;
    return piece;
  }
  if (size_ - position_ < ZerosAhead::kLargestBlock) {
    // A broker may have replaced zeros since they were read, also by a batch that goes further.
    Q_ASSIGN_OR_RETURN(const int64_t size, file_->Size());
    reader_.emplace(file_, position_, size, kBatchHeaderBytes);
    Q_ASSIGN_OR_RETURN(piece, ReadPiece());
    if (piece.batch) return piece;
  }
  Q_ASSIGN_OR_RETURN(piece.end, FindBatchBehind(piece.begin));
  position_ = piece.end;
  reader_.emplace(file_, position_, size_, kChunkBytes);
  return piece;
}

absl::StatusOr<std::optional<Offset>> SegmentWalk::PeekOffset() const {
  if (position_ + kHeaderBytes > size_) return std::nullopt;
  Q_ASSIGN_OR_RETURN(const std::string header, Read(*file_, position_, kBatchHeaderBytes));
  const absl::StatusOr<RecordBatchView> batch = RecordBatchView::ParseHeader(header);
  return batch.ok() ? std::make_optional(batch->base_offset()) : std::nullopt;
}

absl::StatusOr<bool> SegmentWalk::IsLaterBatchAt(int64_t position) const {
  BatchReader reader(file_, position, size_, kBatchHeaderBytes);
  Q_ASSIGN_OR_RETURN(const BatchReader::Found found, reader.Next(/*whole=*/false));
  if (found != BatchReader::Found::kBatch) return false;
  const Offset offset = reader.batch().base_offset();
  if (offset < next_ || offset - base_ > INT32_MAX) return false;
  Q_RETURN_IF_ERROR(reader.LoadWhole());
  return Validate(reader.batch()).ok();
}

absl::StatusOr<int64_t> SegmentWalk::FindBatchBehind(int64_t begin) const {
  // First where its length points: the records of a damaged batch may hold batches themselves.
  Q_ASSIGN_OR_RETURN(const std::string prefix, Read(*file_, begin, kBatchPrefixBytes));
  if (prefix.size() == kBatchPrefixBytes) {
    const int64_t end =
        begin + int64_t{kBatchPrefixBytes} + LoadBe32(prefix.data() + kLengthFieldAt);
    if (end >= begin + kHeaderBytes && end < size_) {
      Q_ASSIGN_OR_RETURN(const bool is_next, IsLaterBatchAt(end));
      if (is_next) return end;
    }
  }
  for (int64_t from = begin + 1; from + kHeaderBytes <= size_; from += kChunkBytes) {
    Q_ASSIGN_OR_RETURN(const std::string bytes, Read(*file_, from, kChunkBytes + kMagicFieldAt));
    for (size_t i = 0; i + kMagicFieldAt < bytes.size(); ++i) {
      if (bytes[i + kMagicFieldAt] != kBatchMagic) continue;
      const Offset offset(LoadBe64(bytes.data() + i));
      if (offset < next_ || offset - base_ > INT32_MAX) continue;
      const int64_t position = from + static_cast<int64_t>(i);
      Q_ASSIGN_OR_RETURN(const bool is_next, IsLaterBatchAt(position));
      if (is_next) return position;
    }
  }
  return size_;
}

}  // namespace quorate
