#include "chaos/workload/gap_meter.h"

#include <algorithm>
#include <iterator>

namespace quorate::sim {
namespace {

// The least length that `share` of `sorted` does not exceed.
Millis Percentile(const std::vector<Micros>& sorted, double share) {
  const auto rank = static_cast<size_t>(share * static_cast<double>(sorted.size()) + 0.999999);
  return std::chrono::duration_cast<Millis>(sorted[std::clamp<size_t>(rank, 1, sorted.size()) - 1]);
}

}  // namespace

void GapMeter::OnFailure(const std::string& kind, MonoTime now) {
  failures_.emplace_back(now, kind);
}

void GapMeter::OnSend(const PartitionName& partition, MonoTime now) {
  Partition& state = partitions_[partition];
  if (state.waiting++ == 0) state.since = now;
}

void GapMeter::OnAck(const PartitionName& partition, MonoTime now) {
  Partition& state = partitions_[partition];
  if (state.waiting == 0) return;
  --state.waiting;
  if (now - state.since >= kLeast) gaps_.push_back({partition, state.since, now - state.since});
  state.since = now;
}

const std::string& GapMeter::CauseOf(const Gap& gap) const {
  static const auto* const kNone = new std::string(kCalm);
  const auto later =
      std::upper_bound(failures_.begin(), failures_.end(), gap.begin + kLeast,
                       [](MonoTime at, const auto& failure) { return at < failure.first; });
  return later == failures_.begin() ? *kNone : std::prev(later)->second;
}

std::vector<GapMeter::Gap> GapMeter::All(MonoTime now) const {
  std::vector<Gap> gaps = gaps_;
  for (const auto& [name, state] : partitions_) {
    if (state.waiting > 0 && now - state.since >= kLeast) {
      gaps.push_back({name, state.since, now - state.since});
    }
  }
  return gaps;
}

std::vector<FailureGaps> GapMeter::Summary(MonoTime now) const {
  std::map<std::string, std::vector<Micros>> lengths;
  for (const Gap& gap : All(now)) lengths[CauseOf(gap)].push_back(gap.length);

  std::vector<FailureGaps> summary;
  if (lengths.contains(kCalm)) summary.push_back({.kind = kCalm});
  for (const auto& [at, kind] : failures_) {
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
