#include "storage/known_batches.h"

#include <algorithm>

namespace quorate {

std::optional<KnownBatches::Entry> KnownBatches::EntryOf(const BatchExtent& batch) const {
  const bool fits = batch.position + batch.size <= UINT32_MAX && batch.base_offset >= segment_ &&
                    batch.last_offset >= batch.base_offset &&
                    batch.last_offset - segment_ < UINT32_MAX;
  if (!fits) return std::nullopt;
  return Entry{static_cast<uint32_t>(batch.position),
               static_cast<uint32_t>(batch.position + batch.size),
               static_cast<uint32_t>(batch.base_offset - segment_),
               static_cast<uint32_t>(batch.last_offset - segment_ + 1)};
}

void KnownBatches::NoteWritten(const BatchExtent& batch) {
  if (written_.size() == kMostWritten) {
    written_.erase(written_.begin(), written_.begin() + kMostWritten / 2);
  }
  if (const std::optional<Entry> entry = EntryOf(batch)) written_.push_back(*entry);
}

void KnownBatches::NoteFound(const BatchExtent& batch) {
  if (found_.size() == kMostFound) found_.erase(found_.begin());
  if (const std::optional<Entry> entry = EntryOf(batch)) found_.push_back(*entry);
}

std::optional<BatchExtent> KnownBatches::Find(int64_t value, Field begin, Field end) const {
  const auto has = [&](const Entry& one) { return one.*begin <= value && value < one.*end; };
  const auto written =
      std::ranges::partition_point(written_, [&](const Entry& one) { return one.*end <= value; });
  const bool is_written = written != written_.end() && has(*written);
  const auto found = is_written ? found_.end() : std::ranges::find_if(found_, has);
  if (!is_written && found == found_.end()) return std::nullopt;
  const Entry& entry = is_written ? *written : *found;
  return BatchExtent{entry.begin_byte, entry.end_byte - entry.begin_byte,
                     segment_ + entry.begin_offset, segment_ + entry.end_offset - 1};
}

std::optional<BatchExtent> KnownBatches::Holding(Offset offset) const {
  return Find(offset - segment_, &Entry::begin_offset, &Entry::end_offset);
}

std::optional<BatchExtent> KnownBatches::Across(int64_t byte) const {
  return Find(byte, &Entry::begin_byte, &Entry::end_byte);
}

}  // namespace quorate
