#include "checking/gap_log.h"

#include <algorithm>
#include <functional>

namespace quorate::sim {
namespace {

constexpr size_t kMaxErrorsOfGap = 8;

}  // namespace

void GapLog::Begin(MonoTime now, Micros least) {
  begin_ = now;
  least_ = least;
}

void GapLog::Await(const Key& key, MonoTime now) {
  waiting_.try_emplace(key, PartitionGap{key.first, key.second, now});
}

void GapLog::OnError(const Key& key, const ClientTrouble& error) {
  const auto found = waiting_.find(key);
  if (found == waiting_.end()) return;
  PartitionGap& gap = found->second;
  if (gap.errors.empty()) gap.began_rejected = error.is_rejection;
  if (gap.errors.size() < kMaxErrorsOfGap) gap.errors.insert(error.text);
}

bool GapLog::Measure(MonoTime now, PartitionGap* gap) const {
  if (now < begin_ || gap->begin >= end_) return false;
  gap->begin = std::max(gap->begin, begin_);
  gap->length = now - gap->begin;
  const auto throttled = throttled_until_.find({gap->kind, gap->partition});
  gap->is_throttled =
      throttled != throttled_until_.end() && throttled->second > gap->begin + gap->length / 2;
  return gap->length >= least_;
}

void GapLog::OnProgress(const Key& key, MonoTime now) {
  auto gap = waiting_.extract(key);
  if (gap.empty() || !Measure(now, &gap.mapped())) return;
  if (gap.mapped().length > longest_.length) longest_ = gap.mapped();
  if (gaps_.size() == kMaxGaps) {
    std::ranges::sort(gaps_, std::greater(), &PartitionGap::length);
    gaps_.resize(kMaxGaps / 2);
    omitted_ += kMaxGaps / 2;
  }
  gaps_.push_back(std::move(gap.mapped()));
}

PartitionGap GapLog::Longest(MonoTime now) const {
  PartitionGap longest = longest_;
  for (auto [key, gap] : waiting_) {
    if (Measure(now, &gap) && gap.length > longest.length) longest = gap;
  }
  return longest;
}

std::vector<PartitionGap> GapLog::All(MonoTime now) const {
  std::vector<PartitionGap> all = gaps_;
  for (auto [key, gap] : waiting_) {
    gap.is_open = true;
    if (Measure(now, &gap)) all.push_back(gap);
  }
  return all;
}

}  // namespace quorate::sim
