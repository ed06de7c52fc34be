#include "storage/inspect/index_check.h"

#include <utility>

#include "absl/strings/str_format.h"
#include "base/log_layout.h"

namespace quorate {

std::string WithoutPadding(std::string index, size_t entry_bytes) {
  const size_t used = index.find_last_not_of('\0') + 1;
  const size_t whole = (used + entry_bytes - 1) / entry_bytes * entry_bytes;
  if (whole < index.size()) index.resize(whole);
  return index;
}

IndexCheck::IndexCheck(Offset base, std::string offsets, std::string times)
    : found_offsets_(base), found_times_(base), new_offsets_(base), new_times_(base) {
  found_offsets_.bytes().memory() = WithoutPadding(std::move(offsets), OffsetIndex::kEntryBytes);
  found_times_.bytes().memory() = WithoutPadding(std::move(times), TimeIndex::kEntryBytes);
  if (found_offsets_.bytes().view().size() % OffsetIndex::kEntryBytes != 0) {
    offsets_.wrong = "it ends within an entry";
  }
  if (found_times_.bytes().view().size() % TimeIndex::kEntryBytes != 0) {
    times_.wrong = "it ends within an entry";
  }
}

void IndexCheck::Add(const BatchFacts& batch) {
  if (batch.max_timestamp > newest_.timestamp) newest_ = {batch.max_timestamp, batch.last_offset};
  if (bytes_since_entry_ > LogLayout().index_interval_bytes) {
    new_offsets_.Append({batch.last_offset, static_cast<int32_t>(batch.position)});
    new_times_.MaybeAppend(newest_);
    bytes_since_entry_ = 0;
  }
  bytes_since_entry_ += batch.size;
  CompareOffsets(batch);
  CompareTimes(batch);
}

// An entry that nothing fits is never passed, and Finish names it.
void IndexCheck::CompareOffsets(const BatchFacts& batch) {
  if (next_offset_ == found_offsets_.count()) return;
  const IndexEntry entry = found_offsets_.At(next_offset_);
  // Kafka's followers have one entry for several batches: the first position, the last offset.
  is_at_entry_ = is_at_entry_ || entry.position == batch.position;
  if (!is_at_entry_ || entry.offset != batch.last_offset) return;
  is_at_entry_ = false;
  ++next_offset_;
}

void IndexCheck::CompareTimes(const BatchFacts& batch) {
  if (next_time_ == found_times_.count()) return;
  const TimeIndexEntry entry = found_times_.At(next_time_);
  const bool is_here = entry.offset >= batch.base_offset && entry.offset <= batch.last_offset;
  if (is_here && entry.timestamp == newest_.timestamp) ++next_time_;
}

void IndexCheck::Finish(bool is_sealed) {
  if (offsets_.wrong.empty() && next_offset_ < found_offsets_.count()) {
    const IndexEntry entry = found_offsets_.At(next_offset_);
    offsets_.wrong = absl::StrFormat("entry %d has offset %d at byte %d, the segment has not",
                                     next_offset_, entry.offset.value(), entry.position);
  }
  const size_t count = found_times_.count();
  const WallMillis last = count == 0 ? kNoTimestamp : found_times_.At(count - 1).timestamp;
  if (times_.wrong.empty() && next_time_ < count) {
    const TimeIndexEntry entry = found_times_.At(next_time_);
    times_.wrong = absl::StrFormat("entry %d has time %d at offset %d, the segment has not",
                                   next_time_, entry.timestamp, entry.offset.value());
  } else if (times_.wrong.empty() && is_sealed && last != newest_.timestamp) {
    times_.wrong =
        absl::StrFormat("it ends at time %d, the segment at %d", last, newest_.timestamp);
  }
  new_times_.MaybeAppend(newest_);
  offsets_.bytes = std::move(new_offsets_.bytes().memory());
  times_.bytes = std::move(new_times_.bytes().memory());
}

}  // namespace quorate
