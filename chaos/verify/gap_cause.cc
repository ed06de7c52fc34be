#include "chaos/verify/gap_cause.h"

#include <algorithm>
#include <chrono>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "chaos/verify/cause_finder.h"

namespace quorate::verify {

std::string ExplainedGap::Explanation() const {
  std::vector<std::string> details(errors.begin(), errors.end());
  if (cause.metadata_offset >= 0)
    details.push_back(absl::StrFormat("metadata offset %d", cause.metadata_offset));
  return cause.text + (details.empty() ? "" : " (" + absl::StrJoin(details, ", ") + ")");
}

std::string ExplainedGap::PartitionsText() const {
  return absl::StrJoin(partitions, ",", [](std::string* text, const PartitionName& partition) {
    text->append(std::to_string(partition.index));
  });
}

std::vector<ExplainedGap> ExplainGaps(const Observation& observation) {
  const std::vector<Absence> absences = AbsencesIn(observation);
  std::vector<PartitionGap> gaps = observation.gaps;
  std::ranges::stable_sort(gaps, {}, &PartitionGap::begin);
  std::vector<ExplainedGap> explained;
  size_t first_near = 0;  // Those before it began too long before the current gap.
  const auto is_near = [&observation](MonoTime a, MonoTime b) {
    return std::chrono::abs(a - b) <= observation.least_gap;
  };
  for (const PartitionGap& gap : gaps) {
    const GapCause cause = FindCause(observation, absences, gap);
    while (first_near < explained.size() && !is_near(explained[first_near].begin, gap.begin))
      ++first_near;
    const auto is_same = [&](const ExplainedGap& one) {
      return is_near(one.begin + one.length, gap.end()) && one.kind == gap.kind &&
             one.cause.text == cause.text && !one.partitions.contains(gap.partition);
    };
    auto same = std::find_if(explained.begin() + static_cast<ptrdiff_t>(first_near),
                             explained.end(), is_same);
    if (same == explained.end()) same = explained.insert(same, {gap.kind, gap.begin});
    same->partitions.insert(gap.partition);
    same->errors.insert(gap.errors.begin(), gap.errors.end());
    same->is_open = same->is_open || gap.is_open;
    if (gap.length <= same->length) continue;
    same->length = gap.length;
    same->stalled = StalledIn(observation, gap);
    same->cause = cause;
  }
  return explained;
}

}  // namespace quorate::verify
