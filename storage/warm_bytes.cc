#include "storage/warm_bytes.h"

#include <algorithm>

namespace quorate {

void WarmBytes::Note(const ByteRange& range, MonoTime now) {
  if (range.begin >= range.end) return;
  std::erase_if(ranges_, [&](const Noted& one) {
    return one.until <= now || (range.begin <= one.range.begin && one.range.end <= range.end);
  });
  if (ranges_.size() == kMostRanges) ranges_.erase(ranges_.begin());
  ranges_.push_back({range, now + kTrust});
}

int64_t WarmBytes::EndFrom(int64_t position, MonoTime now) const {
  int64_t end = position;
  for (const Noted& one : ranges_) {
    if (one.until > now && one.range.begin <= position) end = std::max(end, one.range.end);
  }
  return end;
}

}  // namespace quorate
