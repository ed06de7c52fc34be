#include "chaos/workload/failure_gaps.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>

namespace quorate::sim {
namespace {

// The least length that `share` of `sorted` does not exceed.
Millis Percentile(const std::vector<Micros>& sorted, double share) {
  const auto rank = static_cast<size_t>(share * static_cast<double>(sorted.size()) + 0.999999);
  return std::chrono::duration_cast<Millis>(sorted[std::clamp<size_t>(rank, 1, sorted.size()) - 1]);
}

}  // namespace

std::vector<FailureGaps> GapsByFailure(const std::vector<PartitionGap>& gaps,
                                       const FailureTimes& failures) {
  std::map<std::string, std::vector<Micros>> lengths;
  for (const PartitionGap& gap : gaps) {
    const auto later = std::ranges::upper_bound(failures, gap.begin + kLeastGap, {},
                                                &FailureTimes::value_type::first);
    lengths[later == failures.begin() ? kBeforeAnyFailure : std::prev(later)->second].push_back(
        gap.length);
  }
  std::vector<FailureGaps> summary;
  if (lengths.contains(kBeforeAnyFailure)) summary.push_back({.kind = kBeforeAnyFailure});
  for (const auto& [at, kind] : failures) {
    const auto known = std::find_if(summary.begin(), summary.end(),
                                    [&kind = kind](const auto& one) { return one.kind == kind; });
    (known == summary.end() ? summary.emplace_back(FailureGaps{.kind = kind}) : *known).failures++;
  }
  for (FailureGaps& one : summary) {
    std::vector<Micros>& found = lengths[one.kind];
    if (found.empty()) continue;
    std::sort(found.begin(), found.end());
    one.gaps = found.size();
    one.p50 = Percentile(found, 0.5);
    one.p99 = Percentile(found, 0.99);
    one.longest = Percentile(found, 1);
  }
  return summary;
}

}  // namespace quorate::sim
