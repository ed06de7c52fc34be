// Where a Segment has a batch: by offset, by position and by timestamp.
#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "storage/batch_reader.h"
#include "storage/damage.h"
#include "storage/segment.h"

namespace quorate {

absl::StatusOr<std::optional<BatchFacts>> Segment::FindBatch(Offset offset) const {
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, OpenFile());
  for (int attempt = 0;; ++attempt) {
    Q_RETURN_IF_ERROR(EnsureIndexes());
    const std::optional<IndexEntry> entry = index_.Lookup(offset);
    BatchReader reader(file, entry.has_value() ? entry->position : 0, size_, kLookupChunk);
    bool verified = !entry.has_value();
    std::optional<BatchFacts> result;
    bool end = false;
    while (!result.has_value()) {
      Q_ASSIGN_OR_RETURN(BatchReader::Found found, reader.Next(false));
      end = found == BatchReader::Found::kEnd;
      if (found != BatchReader::Found::kBatch) break;
      const BatchFacts facts = BatchFacts::Of(reader.batch(), reader.position());
      if (!verified && facts.last_offset != entry->offset) break;
      verified = true;
      if (facts.last_offset >= offset) result = facts;
    }
    if (verified && (result.has_value() || end)) return result;
    if (verified || attempt > 0) return BadAt(reader.position(), reader.bad());
    Q_RETURN_IF_ERROR(RebuildIndexes());  // the entry does not fit the batch it points at
  }
}

absl::StatusOr<BatchFacts> Segment::BatchHolding(Offset offset, Offset gaps_to) const {
  Q_ASSIGN_OR_RETURN(const std::optional<BatchFacts> batch, FindBatch(offset));
  if (batch.has_value() && batch->base_offset <= std::max(offset, gaps_to)) return *batch;
  return DamageError(
      absl::StrFormat("%s: no batch holds offset %d", PathOf(".log"), offset.value()));
}

absl::StatusOr<std::optional<BatchFacts>> Segment::FindBatchAcross(int64_t start,
                                                                   int64_t limit) const {
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, OpenFile());
  for (int attempt = 0;; ++attempt) {
    Q_RETURN_IF_ERROR(EnsureIndexes());
    std::optional<IndexEntry> entry = index_.LookupPosition(limit);
    if (entry.has_value() && entry->position <= start) entry.reset();
    const int64_t from = entry.has_value() ? entry->position : start;
    const size_t chunk =
        std::min<size_t>(static_cast<size_t>(limit - from) + kBatchHeaderBytes, kLookupChunk);
    BatchReader reader(file, from, size_, chunk);
    bool verified = !entry.has_value();
    Offset next = kNoOffset;  // behind the batch before
    while (true) {
      Q_ASSIGN_OR_RETURN(BatchReader::Found found, reader.Next(false));
      if (found != BatchReader::Found::kBatch) {
        if (!verified) break;
        if (found == BatchReader::Found::kEnd) return std::nullopt;
        return BadAt(reader.position(), reader.bad());
      }
      const BatchFacts facts = BatchFacts::Of(reader.batch(), reader.position());
      if (!verified && facts.last_offset != entry->offset) break;
      // No CRC covers its offset: the index or the batch before has to agree with it.
      const bool is_sure = !std::exchange(verified, true) || facts.base_offset == next;
      next = facts.last_offset < Offset(INT64_MAX) ? facts.last_offset + 1 : kNoOffset;
      if (facts.position + facts.size <= limit) continue;
      if (is_sure) notes_.known.NoteFound(facts);
      return facts;
    }
    if (attempt > 0) return BadAt(reader.position(), reader.bad());
    Q_RETURN_IF_ERROR(RebuildIndexes());  // the entry does not fit the batch it points at
  }
}

absl::StatusOr<BatchExtent> Segment::ExtentHolding(Offset offset, Offset gaps_to) const {
  if (const std::optional<BatchExtent> known = notes_.known.Holding(offset)) return *known;
  std::optional<BatchFacts> batch;
  if (const std::optional<BatchExtent> before = notes_.known.Holding(offset - 1)) {
    Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, OpenFile());
    BatchReader reader(file, before->position + before->size, size_, kBatchHeaderBytes);
    Q_ASSIGN_OR_RETURN(const BatchReader::Found found, reader.Next(false));
    if (found == BatchReader::Found::kBatch)
      batch = BatchFacts::Of(reader.batch(), reader.position());
  }
  if (!batch.has_value() || batch->base_offset != offset || batch->last_offset < offset) {
    Q_ASSIGN_OR_RETURN(batch, BatchHolding(offset, gaps_to));
  }
  if (batch->base_offset == offset) notes_.known.NoteFound(*batch);
  return *batch;
}

absl::StatusOr<std::optional<BatchExtent>> Segment::ExtentAcross(int64_t start,
                                                                 int64_t limit) const {
  const std::optional<BatchExtent> known = notes_.known.Across(limit);
  if (known.has_value() && known->position >= start) return known;
  Q_ASSIGN_OR_RETURN(const std::optional<BatchExtent> batch, FindBatchAcross(start, limit));
  return batch;
}

ByteRange Segment::BytesAround(Offset offset) const {
  if (const std::optional<BatchExtent> known = notes_.known.Holding(offset)) {
    return {known->position, known->position + known->size};
  }
  if (!EnsureIndexes().ok()) return {};
  // The entry after this one is of the batch, or of a later one. A damaged one may say anything.
  const int64_t begin = index_.Lookup(offset).value_or(IndexEntry()).position;
  const size_t behind = index_.CountUpTo(begin) + 1;
  const int64_t end = behind < index_.count() ? index_.At(behind).position : size_;
  return 0 <= begin && begin <= end && end <= size_ ? ByteRange{begin, end} : ByteRange();
}

std::optional<IndexEntry> Segment::IndexedBefore(Offset offset) const {
  if (!EnsureIndexes().ok()) return std::nullopt;
  const std::optional<IndexEntry> entry = index_.Lookup(offset - 1);
  return entry && entry->offset < offset ? entry : std::nullopt;
}

absl::StatusOr<int64_t> Segment::ScanStartForTimestamp(WallMillis timestamp) const {
  for (int attempt = 0; attempt < 2; ++attempt) {
    Q_RETURN_IF_ERROR(EnsureIndexes());
    const size_t before = time_index_.CountBefore(timestamp);
    if (before < 2) return 0;
    // Two entries, as a damaged one may lead to a later batch that has its timestamp too. Copies,
    // as a lookup may make the indexes anew.
    const TimeIndexEntry entries[] = {time_index_.At(before - 2), time_index_.At(before - 1)};
    int64_t start = size_;
    bool fits = true;
    for (const TimeIndexEntry& entry : entries) {
      Q_ASSIGN_OR_RETURN(const std::optional<BatchFacts> batch, BatchOf(entry));
      fits = fits && batch.has_value();
      if (fits) start = std::min(start, batch->position);
    }
    if (fits) return start;
    Q_RETURN_IF_ERROR(RebuildIndexes());
  }
  return 0;
}

}  // namespace quorate
