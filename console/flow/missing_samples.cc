#include "console/flow/missing_samples.h"

#include <algorithm>
#include <cmath>

#include "console/flow/flow_book.h"
#include "console/flow/series.h"

namespace quorate {
namespace {

// The slots in which one broker is known to have taken a sample.
struct SampledSlots {
  std::set<size_t> own;  // its running process has reported them
  std::set<size_t> any;  // those, and the ones that others have copied
};
using SampledByBroker = std::map<int32_t, SampledSlots>;

SampledByBroker SampledIn(const BrokersAnswers& totals, size_t slots) {
  SampledByBroker all;
  for (const auto& [reporter, answer] : totals.told) {
    for (const pb::Flow::Curves& curves : answer.flow().curves()) {
      if (curves.curves().empty()) continue;
      SampledSlots& sampled = all[curves.broker()];
      const auto& values = curves.curves(0).values();
      for (size_t slot = 0; slot < std::min(slots, static_cast<size_t>(values.size())); ++slot) {
        if (std::isnan(values[static_cast<int>(slot)])) continue;
        sampled.any.insert(slot);
        if (curves.broker() == reporter.value()) sampled.own.insert(slot);
      }
    }
  }
  return all;
}

bool HasAnySample(const SampledByBroker& all, size_t slot) {
  return std::ranges::any_of(all,
                             [slot](const auto& one) { return one.second.any.contains(slot); });
}

// Whether a process that would have copied the broker's sample of `slot` still responds. Only then
// does the lack of a copy prove that the broker was down. Brokers copy those with the next ids.
bool WouldHaveCopy(const SampledByBroker& all, int32_t broker, size_t slot) {
  size_t copiers = 0;
  auto other = all.find(broker);
  for (size_t i = 1; i < all.size() && copiers < FlowBook::kNeighbours; ++i) {
    if (other == all.begin()) other = all.end();
    --other;
    if (other->second.own.contains(slot)) return true;
    copiers += other->second.any.contains(slot);
  }
  return false;
}

bool IsSampleLost(SampleKind kind, const SampledByBroker& all, int32_t broker, size_t slot) {
  const SampledSlots& sampled = all.at(broker);
  if (sampled.any.contains(slot))
    return kind == SampleKind::kTopicOrGroup && !sampled.own.contains(slot);
  const bool precedes_all = sampled.any.empty() || slot < *sampled.any.begin();
  return precedes_all && HasAnySample(all, slot) && !WouldHaveCopy(all, broker, slot);
}

// Whether the broker was up for only a part of `slot`. Of ten seconds it then has no sample, so the
// sum is too low. Of five minutes it has the mean of that part, so the sum is too high.
bool IsSamplePartial(const pb::ReadFlow& asked, const SampledByBroker& all, int32_t broker,
                     size_t slot) {
  const SampledSlots& sampled = all.at(broker);
  const size_t before = slot - 1;  // For the first slot, this wraps around to one without samples.
  const size_t after = slot + 1;
  if (!asked.day()) {
    return !sampled.any.contains(slot) &&
           (sampled.any.contains(before) || sampled.any.contains(after));
  }
  if (!sampled.any.contains(slot)) return false;
  const auto was_down = [&](size_t other) {
    return !sampled.any.contains(other) && HasAnySample(all, other);
  };
  const bool has_restarted =
      sampled.own.contains(slot) && !sampled.own.contains(before) && sampled.any.contains(before);
  const bool has_just_stopped =
      after == static_cast<size_t>(asked.slots()) && !sampled.own.contains(slot);
  return was_down(before) || was_down(after) || has_restarted || has_just_stopped;
}

}  // namespace

void MissingSamples::OmitFrom(ClusterFlow* flow) const {
  for (std::vector<float>& curve : flow->curves) {
    for (const size_t slot : incomplete) curve[slot] = kNotKnown;
  }
}

MissingSamples FindMissingSamples(SampleKind kind, const pb::ReadFlow& asked,
                                  const BrokersAnswers& totals,
                                  const std::set<int32_t>& registered) {
  const auto slots = static_cast<size_t>(asked.slots());
  SampledByBroker all = SampledIn(totals, slots);
  for (const int32_t broker : registered) all.try_emplace(broker);
  MissingSamples missing;
  for (const auto& [broker, sampled] : all) {
    for (size_t slot = 0; slot < slots; ++slot) {
      const bool is_lost = IsSampleLost(kind, all, broker, slot);
      if (is_lost) missing.last_lost[broker] = slot;
      if (is_lost || IsSamplePartial(asked, all, broker, slot)) missing.incomplete.insert(slot);
    }
  }
  return missing;
}

}  // namespace quorate
