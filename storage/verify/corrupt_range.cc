#include "storage/verify/corrupt_range.h"

#include <memory>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "storage/batch_reader.h"
#include "storage/verify/segment_walk.h"
#include "storage/zeros_ahead.h"

namespace quorate {
namespace {

// The size of a batch with a transaction marker.
constexpr int64_t kMarkerBytes = 78;

// False if the range is a single batch, of which neither the size nor the header is a marker's.
absl::StatusOr<bool> MayHaveMarker(const std::shared_ptr<File>& file, const CorruptRange& range) {
  BatchReader reader(file, range.begin, range.end, kBatchHeaderBytes);
  Q_ASSIGN_OR_RETURN(const BatchReader::Found found, reader.Next(/*whole=*/false));
  if (found != BatchReader::Found::kBatch) return true;
  const int64_t size = reader.batch().size_bytes();
  if (size == kMarkerBytes || reader.batch().is_control()) return true;
  if (range.begin + size == range.end) return false;
  Q_ASSIGN_OR_RETURN(const bool are_zeros, AreZerosAhead(*file, range.begin + size, range.end));
  return !are_zeros;
}

}  // namespace

absl::StatusOr<std::optional<CorruptRange>> FindCorruptRange(const Segment& segment,
                                                             int64_t position, Offset first,
                                                             Offset flushed, std::string_view why) {
  QCHECK_LT(first, flushed);
  QCHECK_LT(position, segment.size());
  Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, segment.OpenFile());
  Q_ASSIGN_OR_RETURN(const bool are_zeros, AreZerosAhead(*file, position, segment.size()));
  if (are_zeros) return std::nullopt;
  CorruptRange range;
  range.segment = segment.base();
  range.begin = position;
  range.first = first;
  range.next = flushed;
  Q_ASSIGN_OR_RETURN(range.end,
                     SegmentWalk(file, first + 1, segment.size()).FindBatchBehind(position));
  if (range.end < segment.size()) {
    BatchReader reader(file, range.end, segment.size(), kBatchHeaderBytes);
    Q_ASSIGN_OR_RETURN(const BatchReader::Found found, reader.Next(/*whole=*/false));
    if (found != BatchReader::Found::kBatch || reader.batch().base_offset() > flushed)
      return std::nullopt;
    range.next = reader.batch().base_offset();
  }
  Q_ASSIGN_OR_RETURN(range.may_have_marker, MayHaveMarker(file, range));
  range.description = absl::StrFormat("%s: corrupt at byte %d, offset %d: %s", file->path(),
                                      position, first.value(), std::string(why));
  return range;
}

}  // namespace quorate
