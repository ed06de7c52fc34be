#include "chaos/verify/number_set.h"

#include <algorithm>
#include <iterator>

#include "base/check.h"

namespace quorate::verify {

void NumberSet::Add(Range range) {
  QCHECK_LT(range.first, range.second);
  auto next = ends_.upper_bound(range.first);
  const bool extends = next != ends_.begin() && std::prev(next)->second >= range.first;
  int64_t& end = (extends ? std::prev(next) : ends_.insert(next, range))->second;
  end = std::max(end, range.second);
  for (; next != ends_.end() && next->first <= end; next = ends_.erase(next))
    end = std::max(end, next->second);
}

bool NumberSet::Contains(int64_t number) const {
  const auto next = ends_.upper_bound(number);
  return next != ends_.begin() && std::prev(next)->second > number;
}

std::vector<NumberSet::Range> NumberSet::MissingIn(Range range) const {
  std::vector<Range> missing;
  auto next = ends_.upper_bound(range.first);
  int64_t at = next == ends_.begin() ? range.first : std::max(range.first, std::prev(next)->second);
  for (; at < range.second; at = (next++)->second) {
    const bool is_last = next == ends_.end() || next->first >= range.second;
    missing.emplace_back(at, is_last ? range.second : next->first);
    if (is_last) break;
  }
  return missing;
}

}  // namespace quorate::verify
