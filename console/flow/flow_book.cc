#include "console/flow/flow_book.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/records_behind.h"

namespace quorate {
namespace {

uint64_t KeyOf(std::string_view name) { return std::hash<std::string_view>()(name); }
uint64_t KeyOf(const Uuid& topic) {
  return KeyOf(
      std::string_view(reinterpret_cast<const char*>(topic.bytes().data()), topic.bytes().size()));
}

float SecondsOf(Micros span) { return std::max(std::chrono::duration<float>(span).count(), 1.0F); }
// A counter that has begun anew has no rate below 0.
float Rate(int64_t now, int64_t before, float seconds) {
  return static_cast<float>(std::max<int64_t>(now - before, 0)) / seconds;
}

template <typename Entry>
const Entry* FindIn(const std::vector<Entry>& sorted, uint64_t key) {
  const auto found = std::ranges::lower_bound(sorted, key, {}, &Entry::key);
  return found != sorted.end() && found->key == key ? &*found : nullptr;
}

// The `most` entries with the highest weights, by key.
template <typename Entry>
std::vector<Entry> Heaviest(std::vector<std::pair<int64_t, Entry>> all, size_t most) {
  if (all.size() > most) {
    std::ranges::nth_element(all, all.begin() + static_cast<std::ptrdiff_t>(most),
                             [](const auto& a, const auto& b) { return a.first > b.first; });
    all.resize(most);
  }
  std::vector<Entry> kept;
  kept.reserve(all.size());
  for (const auto& [weight, entry] : all) kept.push_back(entry);
  std::ranges::sort(kept, {}, &Entry::key);
  return kept;
}

// Puts `values` into the curves of `key`. Who has none takes them from the least busy of `most`, if
// it is far busier: else two would take turns, and neither have a past.
template <typename Busy, size_t kCurves>
void Draw(uint64_t key, int64_t slot, const std::array<float, kCurves>& values, size_t most,
          std::map<uint64_t, Busy>* all) {
  const float score = *std::ranges::max_element(values);
  if (!all->contains(key) && all->size() == most) {
    const auto least =
        std::ranges::min_element(*all, {}, [](const auto& one) { return one.second.score; });
    if (score <= 2 * least->second.score) return;
    all->erase(least);
    (*all)[key].replaced_another = true;
  }
  Busy& busy = (*all)[key];
  busy.score = std::max(busy.score, score);
  for (size_t i = 0; i < kCurves; ++i) busy.curves[i].Put(slot, values[i]);
}

// A topic whose flow has broken keeps its curves for some minutes at least.
template <typename Busy>
void Fade(std::map<uint64_t, Busy>* all) {
  for (auto& [key, busy] : *all) busy.score *= 0.97F;
}

struct GroupSums {
  int64_t next = 0;
  int64_t end = 0;
  int64_t lag = 0;
  uint32_t partitions = 0;  // of which both ends are known
};
GroupSums SumsOf(const GroupReading& group) {
  GroupSums sums;
  for (const GroupPosition& position : group.positions) {
    if (position.end == kNoOffset || position.next() == kNoOffset) continue;
    const int64_t next = position.next().value() + position.complete;
    sums.next += std::min(next, position.end.value());
    sums.end += position.end.value();
    sums.lag += RecordsBehind(next, position.begin.value(), position.end.value());
    ++sums.partitions;
  }
  return sums;
}

// Which groups the positions that are left out are of, nobody says.
bool IsPartial(const GroupReading& group, const GroupSums& sums, const BrokerReadings& readings) {
  if (sums.partitions < group.positions.size()) return true;
  if (readings.positions_left_out == 0) return false;
  if (group.is_share_state) return true;
  const auto has_none = [](const GroupReading& one) { return one.positions.empty(); };
  return has_none(group) ||
         std::all_of(&group + 1, std::to_address(readings.groups.end()), has_none);
}

// Each group once, with its number of members. A share group may have two readings: one with its
// members, and a later one with the positions that this broker stores.
std::vector<std::pair<const GroupReading*, int64_t>> DistinctGroups(
    const BrokerReadings& readings) {
  std::map<std::string_view, int64_t> share_members;
  for (const GroupReading& group : readings.groups) {
    if (group.is_share_state) share_members[group.id] = 0;
  }
  std::vector<std::pair<const GroupReading*, int64_t>> groups;
  for (const GroupReading& group : readings.groups) {
    const auto share = share_members.find(group.id);
    if (share == share_members.end()) {
      groups.emplace_back(&group, group.members);
    } else if (group.is_share_state) {
      groups.emplace_back(&group, share->second);
    } else {
      share->second = group.members;
    }
  }
  return groups;
}

template <size_t kCurves>
void AddCurves(int32_t broker, const std::array<Series, kCurves>& all, const pb::ReadFlow& wanted,
               pb::Flow* out) {
  pb::Flow::Curves& curves = *out->add_curves();
  curves.set_broker(broker);
  const int64_t first = std::min(wanted.first_slot(), INT64_MAX - Series::kSlots);
  for (const Series& series : all) {
    pb::Flow::Curve& curve = *curves.add_curves();
    for (int64_t i = 0; i < std::min<int64_t>(wanted.slots(), Series::kSlots); ++i) {
      curve.add_values(series.At(first + i, wanted.day()));
    }
  }
}

}  // namespace

void FlowBook::Sample(const BrokerReadings& readings, int64_t slot, MonoTime now) {
  const float seconds = SecondsOf(now - last_);
  const TopicTraffic& traffic = readings.traffic;
  // The first slot is not whole: what a process before this one had counted of it is gone.
  if (has_sample_) {
    totals_[kRecordsIn].Put(slot, Rate(traffic.records_in, traffic_.records_in, seconds));
    totals_[kRecordsOut].Put(slot, Rate(traffic.records_out, traffic_.records_out, seconds));
    totals_[kBytesIn].Put(slot, Rate(traffic.bytes_in, traffic_.bytes_in, seconds));
    totals_[kBytesOut].Put(slot, Rate(traffic.bytes_out, traffic_.bytes_out, seconds));
  }
  SampleTopics(readings, slot, seconds);
  SampleGroups(readings, slot, now);
  traffic_ = traffic;
  before_ = std::exchange(last_, now);
  has_sample_ = true;
}

void FlowBook::SampleTopics(const BrokerReadings& readings, int64_t slot, float seconds) {
  Fade(&topic_curves_);
  std::vector<std::pair<int64_t, TopicCounts>> all;
  for (const auto& [id, traffic] : readings.topics) {
    if (traffic.records_in == 0 && traffic.records_out == 0) continue;
    const uint64_t key = KeyOf(id);
    const TopicCounts none;
    const TopicCounts* before = FindIn(topics_, key);
    if (before == nullptr && has_all_topics_) before = &none;
    all.emplace_back(traffic.records_in, TopicCounts{key, traffic.records_in, traffic.records_out,
                                                     before == nullptr ? -1 : before->in});
    if (before == nullptr || !has_sample_) continue;
    const std::array rates = {Rate(traffic.records_in, before->in, seconds),
                              Rate(traffic.records_out, before->out, seconds)};
    Draw(key, slot, rates, kTopicCurves, &topic_curves_);
  }
  has_all_topics_ = all.size() <= kTopicRates;
  topics_ = Heaviest(std::move(all), kTopicRates);
}

void FlowBook::SampleGroups(const BrokerReadings& readings, int64_t slot, MonoTime now) {
  Fade(&group_curves_);
  std::vector<std::pair<int64_t, GroupPast>> all;
  int64_t lag = 0;
  bool is_whole = true;
  for (const auto& [reading, members] : DistinctGroups(readings)) {
    const GroupReading& group = *reading;
    const GroupSums sums = SumsOf(group);
    const uint64_t key = KeyOf(group.id);
    lag += sums.lag;
    const GroupPast* const before = FindIn(groups_, key);
    GroupPast past = before == nullptr ? GroupPast() : *before;
    // Without one of its leaders it would look like a group that has caught up.
    const bool is_known = !IsPartial(group, sums, readings);
    is_whole = is_whole && is_known;
    if (is_known) {
      Draw(key, slot, std::array{static_cast<float>(sums.lag)}, kGroupCurves, &group_curves_);
    }
    const bool goes_on = past.count > 0 && past.partitions == sums.partitions &&
                         past.points[past.count - 1].next <= sums.next;
    if (!goes_on) past = {.key = key, .partitions = sums.partitions, .count = 0, .points = {}};
    if (past.count == GroupPast::kPoints) {
      std::shift_left(past.points.begin(), past.points.end(), 1);
      --past.count;
    }
    past.points[past.count++] = {now, sums.next, sums.end};
    all.emplace_back(sums.lag, past);
  }
  groups_ = Heaviest(std::move(all), kGroupRates);
  if (has_sample_ && is_whole) totals_[kLag].Put(slot, static_cast<float>(lag));
}

void FlowBook::Keep(const pb::Flow::Curves& curves, const pb::ReadFlow& asked) {
  if (!neighbours_.contains(curves.broker()) && neighbours_.size() == kBrokersKept) {
    neighbours_.erase(
        std::ranges::min_element(neighbours_, {}, [](const auto& one) { return one.second.told; }));
  }
  Neighbour& neighbour = neighbours_[curves.broker()];
  neighbour.told = last_;
  for (int i = 0; i < std::min<int>(curves.curves_size(), kTotals); ++i) {
    Series& series = neighbour.curves[static_cast<size_t>(i)];
    int64_t slot = asked.first_slot() - 1;
    for (const float value : curves.curves(i).values()) {
      if (++slot < 0 || std::isnan(value)) continue;
      asked.day() ? series.PutMean(slot, value) : series.Put(slot, value);
    }
  }
}

pb::Flow FlowBook::Tell(const pb::ReadFlow& wanted, const BrokerReadings& readings,
                        MonoTime now) const {
  pb::Flow out;
  if (wanted.topics()) TellTopics(readings, now, &out);
  if (wanted.groups()) TellGroups(readings, now, &out);
  TellCurves(wanted, readings, &out);
  return out;
}

void FlowBook::TellTopics(const BrokerReadings& readings, MonoTime now, pb::Flow* out) const {
  // Both lists are in the order of the topics' ids.
  auto traffic = readings.topics.begin();
  const Uuid* last = nullptr;
  pb::Flow::Topic* topic = nullptr;
  for (const ReplicaReading& replica : readings.replicas) {
    const Uuid& id = replica.id.topic_id;
    if (last == nullptr || *last != id) {
      last = &id;
      topic = out->add_topics();
      topic->set_id(id.ToBytes());
      while (traffic != readings.topics.end() && traffic->first < id) ++traffic;
      if (traffic != readings.topics.end() && traffic->first == id) {
        const int64_t in = traffic->second.records_in;
        const TopicCounts* const counts = FindIn(topics_, KeyOf(id));
        const int64_t before = counts != nullptr            ? counts->in_before
                               : has_all_topics_ || in == 0 ? 0
                                                            : -1;
        topic->set_writes(before < 0 ? kNotKnown : Rate(in, before, SecondsOf(now - before_)));
      }
    }
    topic->set_bytes(topic->bytes() + replica.bytes);
    if (!replica.leads) continue;
    const int64_t records = replica.high_watermark.value() - replica.log_start.value();
    topic->set_records(topic->records() + std::max<int64_t>(records, 0));
  }
}

void FlowBook::TellGroups(const BrokerReadings& readings, MonoTime now, pb::Flow* out) const {
  for (const auto& [reading, members] : DistinctGroups(readings)) {
    const GroupReading& group = *reading;
    const GroupSums sums = SumsOf(group);
    pb::Flow::Group& told = *out->add_groups();
    told.set_id(group.id);
    told.set_members(members);
    told.set_lag(sums.lag);
    told.set_lag_is_partial(IsPartial(group, sums, readings));
    const auto is_within = [](const GroupPosition& one) {
      return one.begin != kNoOffset && one.next() >= one.begin;
    };
    told.set_has_lost_nothing(!told.lag_is_partial() &&
                              std::ranges::all_of(group.positions, is_within));
    std::set<std::string_view> topics;
    for (const GroupPosition& position : group.positions) topics.insert(position.topic);
    for (const std::string_view topic : topics) told.add_topics(std::string(topic));
    const GroupPast* const past = FindIn(groups_, KeyOf(group.id));
    const bool is_known = past != nullptr && past->partitions == sums.partitions &&
                          past->points[0].next <= sums.next &&
                          now - past->points[0].time >= Millis(Series::kSlotMs / 2);
    const float seconds = is_known ? SecondsOf(now - past->points[0].time) : 1;
    told.set_reads(is_known ? Rate(sums.next, past->points[0].next, seconds) : kNotKnown);
    told.set_writes(is_known ? Rate(sums.end, past->points[0].end, seconds) : kNotKnown);
  }
}

void FlowBook::TellCurves(const pb::ReadFlow& wanted, const BrokerReadings& readings,
                          pb::Flow* out) const {
  if (wanted.of_brokers()) {
    AddCurves(self_.value(), totals_, wanted, out);
    for (const auto& [id, neighbour] : neighbours_) AddCurves(id, neighbour.curves, wanted, out);
  } else if (wanted.has_of_topic()) {
    const uint64_t key = KeyOf(wanted.of_topic());
    const auto found = topic_curves_.find(key);
    if (found != topic_curves_.end()) {
      out->set_has_no_curve(found->second.replaced_another);
      return AddCurves(self_.value(), found->second.curves, wanted, out);
    }
    out->set_has_no_curve(topic_curves_.size() == kTopicCurves && FindIn(topics_, key) != nullptr);
  } else if (wanted.has_of_group()) {
    const auto found = group_curves_.find(KeyOf(wanted.of_group()));
    if (found != group_curves_.end())
      return AddCurves(self_.value(), found->second.curves, wanted, out);
    out->set_has_no_curve(group_curves_.size() == kGroupCurves &&
                          std::ranges::find(readings.groups, wanted.of_group(),
                                            &GroupReading::id) != readings.groups.end());
  }
}

size_t FlowBook::bytes() const {
  constexpr size_t kNode = 64;  // what a map and the heap add to each entry
  return sizeof(*this) + neighbours_.size() * (sizeof(Neighbour) + kNode) +
         topic_curves_.size() * (sizeof(Busy<2>) + kNode) +
         group_curves_.size() * (sizeof(Busy<1>) + kNode) +
         topics_.capacity() * sizeof(TopicCounts) + groups_.capacity() * sizeof(GroupPast);
}

}  // namespace quorate
