// storage/log/segment_list.h
//
// SegmentList has the segments of a log by base offset. The last one is active; an empty list means
// that nothing was ever appended. It keeps only a few sealed segments open.
//
// Thread-compatible: owned by a Log.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "base/ids.h"
#include "storage/segment.h"

namespace quorate {

// The segments of one log.
class SegmentList {
 public:
  using Map = std::map<Offset, std::unique_ptr<Segment>>;

  const Map& all() const { return segments_; }
  Map::const_iterator begin() const { return segments_.begin(); }
  Map::const_iterator end() const { return segments_.end(); }
  bool empty() const { return segments_.empty(); }
  // The segment that has `offset`, or the first one if `offset` is below all.
  Map::const_iterator Holding(Offset offset) const;
  // Null if no segment has this base offset.
  Segment* Find(Offset base) const;
  // REQUIRES: not empty.
  Segment& first() const { return *segments_.begin()->second; }
  Segment& active() const { return *active_; }
  int64_t size_bytes() const;

  // REQUIRES: no segment has its base offset.
  void Add(std::unique_ptr<Segment> segment);
  // REQUIRES: the segment exists.
  std::unique_ptr<Segment> Take(Offset base);

  // A reader has just used `used`. Closes the sealed segment that was used longest ago.
  void KeepFewOpen(const Segment* used) const;
  // Closes all that readers have opened.
  void CloseSealed() const;
  // `segment` becomes active again, and stays open.
  void KeepOpen(const Segment* segment) { std::erase(open_sealed_, segment); }

 private:
  Map segments_;
  Segment* active_ = nullptr;                        // the last of them
  mutable std::vector<const Segment*> open_sealed_;  // most recently used last
};

}  // namespace quorate
