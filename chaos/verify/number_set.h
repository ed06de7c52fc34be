// chaos/verify/number_set.h
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

namespace quorate::verify {

// A set of integers whose memory grows with its holes, and not with its size. Pure.
class NumberSet {
 public:
  using Range = std::pair<int64_t, int64_t>;  // [begin, end)

  void Add(Range range);
  bool Contains(int64_t number) const;
  // The parts of `range` that are not in the set, ascending.
  std::vector<Range> MissingIn(Range range) const;
  size_t range_count() const { return ends_.size(); }

 private:
  std::map<int64_t, int64_t> ends_;  // by begin; no two ranges touch
};

}  // namespace quorate::verify
