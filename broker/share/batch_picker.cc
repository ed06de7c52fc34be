#include "broker/share/batch_picker.h"

#include <algorithm>

#include "base/file_system.h"
#include "base/status_macros.h"
#include "storage/records/record_batch.h"

namespace quorate {
namespace {

bool IsDeliverable(const RecordBatchView& batch, const std::vector<AbortedTransaction>& aborted) {
  if (batch.is_control() || batch.record_count() == 0) return false;
  return !batch.is_transactional() ||
         std::ranges::none_of(aborted, [&](const AbortedTransaction& one) {
           return one.producer_id == batch.producer_id() &&
                  one.first_offset <= batch.last_offset() && batch.base_offset() <= one.last_offset;
         });
}

void AddSlice(const FileSlice& whole, size_t position, size_t length, std::vector<FileSlice>* out) {
  const int64_t offset = whole.offset + static_cast<int64_t>(position);
  if (out->empty() || out->back().file != whole.file ||
      out->back().offset + static_cast<int64_t>(out->back().length) != offset)
    out->push_back({whole.file, offset, 0, whole.revoked});
  out->back().length += length;
}

}  // namespace

absl::StatusOr<std::string_view> BatchPicker::BytesAt(const FileSlice& slice, size_t position,
                                                      size_t length) {
  constexpr size_t kMinRead = 16 << 10;
  if (length > slice.length - position) return absl::DataLossError("a batch is cut short");
  if (position < buffered_from_ || position + length > buffered_from_ + buffered_) {
    const size_t wanted = std::min(length + kMinRead, slice.length - position);
    if (buffer_.size() < wanted) buffer_.resize(wanted);
    buffered_from_ = position;
    buffered_ = 0;
    Q_ASSIGN_OR_RETURN(buffered_, slice.file->ReadAt(slice.offset + static_cast<int64_t>(position),
                                                     buffer_.data(), wanted));
    if (buffered_ < length) return absl::DataLossError("a segment is cut short");
  }
  return std::string_view(buffer_).substr(position - buffered_from_, length);
}

absl::Status BatchPicker::Pick(const FetchPartitionResult& read, int64_t from,
                               const ShareLimits& limits, SharePartition& window,
                               Acquisition* acquisition, std::vector<FileSlice>* picked) {
  const int64_t end = from + read.offsets;
  int64_t next = from;
  for (const FileSlice& slice : read.records) {
    buffered_ = 0;
    for (size_t position = 0; position < slice.length && !acquisition->is_over;) {
      Q_ASSIGN_OR_RETURN(std::string_view bytes, BytesAt(slice, position, kBatchHeaderBytes));
      Q_ASSIGN_OR_RETURN(RecordBatchView batch, RecordBatchView::ParseHeader(bytes));
      const auto size = static_cast<size_t>(batch.size_bytes());
      const int64_t base = batch.base_offset().value();
      // The CRC does not cover the base offset.
      if (base < 0 || base >= end || (next > from && base < next) ||
          (base > next && Offset(base) > read.gaps_to))
        return absl::DataLossError("a batch has a wrong offset");
      const int64_t last = batch.last_offset().value();
      if (last < next || last >= end) return absl::DataLossError("a batch has a wrong length");
      if (window.Wants(next, last, limits)) {
        Q_ASSIGN_OR_RETURN(bytes, BytesAt(slice, position, size));
        Q_ASSIGN_OR_RETURN(batch, RecordBatchView::Parse(bytes));
        if (!batch.VerifyCrc()) return absl::DataLossError("a batch has a wrong CRC");
        const bool is_deliverable = IsDeliverable(batch, read.aborted);
        window.Skip(next, is_deliverable ? base - 1 : last);
        const int64_t before = acquisition->records;
        if (is_deliverable) window.Offer(std::max(next, base), last, limits, acquisition);
        if (acquisition->records > before) AddSlice(slice, position, size, picked);
      }
      acquisition->is_over |= last >= window.end();
      next = last + 1;
      position += size;
    }
  }
  return absl::OkStatus();
}

}  // namespace quorate
