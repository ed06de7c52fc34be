#include "raft/core/lineage.h"

#include <algorithm>
#include <iterator>

#include "base/check.h"

namespace quorate::raft {

bool Lineage::CanAppend(const Origin& origin) const {
  if (origins_.empty()) return origin.term > Term(0) && origin.first >= LogIndex(0);
  return origin.term > origins_.back().term && origin.first > origins_.back().first;
}

void Lineage::Append(const Origin& origin) {
  QCHECK(CanAppend(origin));
  origins_.push_back(origin);
}

Lineage Lineage::Before(LogIndex end, size_t count) const {
  const auto last = std::ranges::lower_bound(origins_, end, {}, &Origin::first);
  Lineage before;
  before.origins_.assign(
      last - std::min(last - origins_.begin(), static_cast<std::ptrdiff_t>(count)), last);
  return before;
}

uint64_t Lineage::StampOf(Term term) const {
  const auto found = std::ranges::lower_bound(origins_, term, {}, &Origin::term);
  return found != origins_.end() && found->term == term ? found->stamp : 0;
}

bool Lineage::Contradicts(Term term, uint64_t stamp) const {
  const uint64_t own = StampOf(term);
  return own != 0 && stamp != 0 && own != stamp;
}

bool Lineage::Lacks(const LogPrefix& prefix, LogIndex log_end) const {
  const auto after = std::ranges::lower_bound(origins_, prefix.end, {}, &Origin::first);
  if (after == origins_.begin() || prefix.term < origins_.front().term) return false;
  return prefix.end > log_end || std::prev(after)->term != prefix.term ||
         Contradicts(prefix.term, prefix.stamp);
}

}  // namespace quorate::raft
