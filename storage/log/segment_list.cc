#include "storage/log/segment_list.h"

#include <iterator>
#include <utility>

#include "base/check.h"
#include "base/fault_point.h"

namespace quorate {
namespace {

// Sealed segments whose files and indexes stay open for readers.
constexpr size_t kSealedKeptOpen = 4;

}  // namespace

SegmentList::Map::const_iterator SegmentList::Holding(Offset offset) const {
  const auto next = segments_.upper_bound(offset);
  return next == segments_.begin() ? next : std::prev(next);
}

Segment* SegmentList::Find(Offset base) const {
  const auto found = segments_.find(base);
  return found == segments_.end() ? nullptr : found->second.get();
}

int64_t SegmentList::size_bytes() const {
  int64_t total = 0;
  for (const auto& [base, segment] : segments_) total += segment->size();
  return total;
}

void SegmentList::Add(std::unique_ptr<Segment> segment) {
  const Offset base = segment->base();
  const bool is_new = segments_.emplace(base, std::move(segment)).second;
  QCHECK(is_new);
  active_ = segments_.rbegin()->second.get();
}

std::unique_ptr<Segment> SegmentList::Take(Offset base) {
  auto node = segments_.extract(base);
  QCHECK(!node.empty());
  active_ = segments_.empty() ? nullptr : segments_.rbegin()->second.get();
  std::erase(open_sealed_, node.mapped().get());
  return std::move(node.mapped());
}

void SegmentList::CloseSealed() const {
  for (const Segment* const segment : std::exchange(open_sealed_, {})) segment->CloseIdle();
}

void SegmentList::KeepFewOpen(const Segment* used) const {
  if (!used->sealed()) return;
  std::erase(open_sealed_, used);
  open_sealed_.push_back(used);
  const size_t kept = BUGGIFY("storage.keep_one_segment_open", 0.5) ? 1 : kSealedKeptOpen;
  if (open_sealed_.size() <= kept) return;
  open_sealed_.front()->CloseIdle();
  open_sealed_.erase(open_sealed_.begin());
}

}  // namespace quorate
