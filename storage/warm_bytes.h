// storage/warm_bytes.h
//
// WarmBytes remembers which bytes of a segment were in memory a moment ago, so that only few reads
// have to ask (FilePages). Memory drops first what was not used for the longest time.
//
// Thread-compatible: owned by a Segment.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <vector>

#include "base/clock.h"

namespace quorate {

// Bytes [begin, end) of a file.
struct ByteRange {
  int64_t begin = 0;
  int64_t end = 0;
  bool operator==(const ByteRange&) const = default;
};

class WarmBytes {
 public:
  // So long is a note believed.
  static constexpr Micros kTrust = std::chrono::seconds(5);
  // Indexes are small. A slow consumer has to find the note when it asks again.
  static constexpr Micros kIndexTrust = std::chrono::minutes(10);
  // One for each of a few readers; the oldest goes.
  static constexpr size_t kMostRanges = 4;
  // As the end of a range: also what is appended later.
  static constexpr int64_t kOpenEnd = std::numeric_limits<int64_t>::max();

  void Note(const ByteRange& range, MonoTime now);
  // The end of the bytes from `position` on that are in memory; `position` if none are known to be.
  int64_t EndFrom(int64_t position, MonoTime now) const;

  // The same for the indexes of a sealed segment, as a whole.
  void NoteIndexes(MonoTime now) { indexes_until_ = now + kIndexTrust; }
  bool HasIndexes(MonoTime now) const { return indexes_until_ > now; }

 private:
  struct Noted {
    ByteRange range;
    MonoTime until;
  };

  std::vector<Noted> ranges_;  // oldest first
  std::optional<MonoTime> indexes_until_;
};

}  // namespace quorate
