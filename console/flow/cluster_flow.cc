#include "console/flow/cluster_flow.h"

#include <algorithm>
#include <cmath>
#include <cstddef>

#include "console/flow/series.h"

namespace quorate {
namespace {

using Curves = std::vector<std::vector<float>>;

// By the broker that has counted; several may tell of it.
std::map<int32_t, Curves> CurvesIn(const BrokersAnswers& answers, size_t slots) {
  std::map<int32_t, Curves> all;
  for (const auto& [id, answer] : answers.told) {
    for (const pb::Flow::Curves& told : answer.flow().curves()) {
      Curves& curves = all[told.broker()];
      size_t kind = 0;
      for (const pb::Flow::Curve& curve : told.curves()) {
        if (curves.size() == kind) curves.emplace_back(slots, kNotKnown);
        std::vector<float>& values = curves[kind++];
        for (size_t i = 0; i < std::min(slots, static_cast<size_t>(curve.values_size())); ++i) {
          if (std::isnan(values[i])) values[i] = curve.values(static_cast<int>(i));
        }
      }
    }
  }
  return all;
}

Curves Added(const std::map<int32_t, Curves>& all, size_t slots, bool has_edges) {
  Curves sums;
  for (const auto& [broker, curves] : all) {
    sums.resize(std::max(sums.size(), curves.size()), std::vector<float>(slots, kNotKnown));
    for (size_t kind = 0; kind < curves.size(); ++kind) {
      for (size_t i = 0; i < slots; ++i) {
        const float value = curves[kind][i];
        if (!std::isnan(value))
          sums[kind][i] = value + (std::isnan(sums[kind][i]) ? 0 : sums[kind][i]);
      }
    }
  }
  if (!has_edges) return sums;
  for (const auto& [broker, curves] : all) {
    for (size_t kind = 0; kind < curves.size(); ++kind) {
      const auto& curve = curves[kind];
      const auto has = [&](size_t i) { return i < slots && !std::isnan(curve[i]); };
      for (size_t i = 0; i < slots; ++i) {
        const bool has_counted = !std::isnan(curves[0][i]);  // and does not know this
        if (!has(i) && (has_counted || has(i - 1) || has(i + 1))) sums[kind][i] = kNotKnown;
      }
    }
  }
  return sums;
}

// A broker that reports curves with `has_no_curve` may have dropped earlier samples for those of a
// busier topic, so a slot that it lacks is unknown rather than zero.
void OmitDroppedSamples(const BrokersAnswers& answers, ClusterFlow* flow) {
  for (const auto& [id, answer] : answers.told) {
    const auto own = flow->curves_by_broker.find(id.value());
    if (!answer.flow().has_no_curve() || own == flow->curves_by_broker.end()) continue;
    for (size_t kind = 0; kind < own->second.size(); ++kind) {
      for (size_t i = 0; i < own->second[kind].size(); ++i) {
        if (std::isnan(own->second[kind][i])) flow->curves[kind][i] = kNotKnown;
      }
    }
  }
}

// Several brokers report parts of a share group, and only one of them its members.
void AddGroupPart(const pb::Flow::Group& part, std::map<std::string, pb::Flow::Group>* groups) {
  const auto [found, is_first] = groups->try_emplace(part.id(), part);
  pb::Flow::Group& sum = found->second;
  // Two brokers report the members while the group's coordinator changes.
  if (is_first || (sum.members() > 0 && part.members() > 0)) return;
  sum.set_members(sum.members() + part.members());
  sum.set_lag(sum.lag() + part.lag());
  sum.set_lag_is_partial(sum.lag_is_partial() || part.lag_is_partial());
  sum.set_reads(sum.reads() + part.reads());
  sum.set_writes(sum.writes() + part.writes());
  sum.set_has_lost_nothing(sum.has_lost_nothing() && part.has_lost_nothing());
  for (const std::string& topic : part.topics()) {
    if (std::ranges::count(sum.topics(), topic) == 0) sum.add_topics(topic);
  }
}

}  // namespace

void AskForSlots(WallMillis now, bool day, pb::ReadFlow* wanted) {
  // Brokers need a moment for a sample.
  const int64_t slot = std::max<WallMillis>(now - 600, 0) / Series::kSlotMs;
  const int64_t slots = day ? Series::kDaySlots : Series::kSlots;
  wanted->set_day(day);
  wanted->set_slots(static_cast<int32_t>(slots));
  wanted->set_first_slot((day ? slot / Series::kSlotsInOne : slot) + 1 - slots);
}

ClusterFlow SumOf(const pb::ReadFlow& wanted, const BrokersAnswers& answers) {
  ClusterFlow flow;
  flow.missing = answers.missing;
  for (const auto& [id, answer] : answers.told) {
    for (const pb::Flow::Topic& told : answer.flow().topics()) {
      if (told.id().size() != sizeof(Uuid)) continue;
      TopicFlow& topic = flow.topics[Uuid::FromBytes(told.id())];
      topic.records += told.records();
      topic.bytes += told.bytes();
      topic.writes += told.writes();
    }
    for (const pb::Flow::Group& told : answer.flow().groups()) AddGroupPart(told, &flow.groups);
    flow.has_no_curve |= answer.flow().has_no_curve() && answer.flow().curves().empty();
  }
  const auto slots = static_cast<size_t>(wanted.slots());
  flow.curves_by_broker = CurvesIn(answers, slots);
  flow.curves = Added(flow.curves_by_broker, slots, wanted.of_brokers() && !wanted.day());
  OmitDroppedSamples(answers, &flow);
  flow.step_ms = Series::kSlotMs * (wanted.day() ? Series::kSlotsInOne : 1);
  flow.first_ms = wanted.first_slot() * flow.step_ms + (wanted.day() ? flow.step_ms / 2 : 0);
  return flow;
}

}  // namespace quorate
