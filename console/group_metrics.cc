// Metrics of consumer groups, and of the share partitions whose state this broker stores.
#include <algorithm>
#include <deque>
#include <map>
#include <span>

#include "base/records_behind.h"
#include "console/metric_groups.h"

namespace quorate {
namespace {

struct GroupRow {
  const std::string* topic;  // labels; the rows of one group and topic share them
  const GroupPosition* position;

  std::string partition() const {
    return *topic + "," + Label("partition", std::to_string(position->partition.value()));
  }
  bool knows_lag() const { return position->end != kNoOffset && position->next() != kNoOffset; }
  // Records that the group has not read. It may have read some since the end was told.
  int64_t lag() const {
    return RecordsBehind(position->committed.value(), position->begin.value(),
                         position->end.value());
  }
};

template <typename Value>
void WriteSums(const std::vector<GroupRow>& rows, Value value, MetricsText* out) {
  for (size_t i = 0; i < rows.size();) {
    const std::string* const topic = rows[i].topic;
    int64_t sum = 0;
    bool all = true;
    for (; i < rows.size() && rows[i].topic == topic; ++i) {
      const std::optional<int64_t> one = value(rows[i]);
      all = all && one.has_value();
      sum += one.value_or(0);
    }
    if (all) out->Add(*topic, sum);
  }
}

std::optional<int64_t> LagOf(const GroupRow& row) {
  return row.knows_lag() ? std::optional(row.lag()) : std::nullopt;
}

void WriteConsumerProtocol(const std::vector<GroupReading>& groups, MetricsText* out) {
  using Consumer = GroupReading::Consumer;
  const auto add = [&](int64_t Consumer::*field) {
    for (const GroupReading& group : groups) {
      if (group.consumer) out->Add(Label("consumergroup", group.id), (*group.consumer).*field);
    }
  };
  const int64_t consumers = std::ranges::count_if(
      groups, [](const GroupReading& group) { return group.consumer.has_value(); });
  out->Begin("quorate_consumergroups", kGauge, "Groups that this broker coordinates, by type.");
  const int64_t share_states = std::ranges::count(groups, true, &GroupReading::is_share_state);
  std::map<std::string, int64_t> managed;
  int64_t all_managed = 0;
  for (const GroupReading& group : groups) {
    if (group.managed_type == nullptr) continue;
    ++managed[group.managed_type];
    ++all_managed;
  }
  out->Add(Label("type", "classic"), std::ssize(groups) - consumers - share_states - all_managed);
  out->Add(Label("type", "consumer"), consumers);
  for (const auto& [type, count] : managed) out->Add(Label("type", type), count);
  if (consumers == 0) return;
  out->Begin("quorate_consumergroup_epoch", kGauge, "Epoch of a group of the consumer type.");
  add(&Consumer::epoch);
  out->Begin("quorate_consumergroup_target_epoch", kGauge, "Epoch of its target assignment.");
  add(&Consumer::target_epoch);
  out->Begin("quorate_consumergroup_classic_members", kGauge,
             "Its members that use the classic protocol.");
  add(&Consumer::classic_members);
  out->Begin("quorate_consumergroup_revoking_members", kGauge,
             "Its members that have yet to revoke partitions.");
  add(&Consumer::revoking_members);
}

// One share coordinator stores each share partition, so no other broker has the same series.
void WriteShareState(const std::vector<GroupReading>& groups, size_t room, MetricsText* out) {
  std::vector<std::pair<std::string, const GroupPosition*>> rows;
  for (const GroupReading& group : groups) {
    if (!group.is_share_state) continue;
    for (const GroupPosition& position : group.positions) {
      if (rows.size() == room) break;
      rows.emplace_back(Label("group", group.id) + "," + Label("topic", position.topic) + "," +
                            Label("partition", std::to_string(position.partition.value())),
                        &position);
    }
  }
  if (rows.empty()) return;
  out->Begin("quorate_sharegroup_start_offset", kGauge,
             "The first offset that the share group has not finished.");
  for (const auto& [labels, position] : rows) out->Add(labels, position->committed.value());
  out->Begin("quorate_sharegroup_lag", kGauge, "Records that the share group has not finished.");
  for (const auto& [labels, position] : rows) {
    if (position->end == kNoOffset) continue;
    out->Add(labels, RecordsBehind(position->committed.value() + position->complete,
                                   position->begin.value(), position->end.value()));
  }
}

void WriteLagSeconds(const std::vector<GroupRow>& rows, size_t detailed,
                     const BehindFor& behind_for, MetricsText* out) {
  out->Begin("quorate_consumergroup_lag_seconds", kGauge,
             "How long ago the oldest record was written that the group has not read; at least so "
             "long, if that was before this node began to look.");
  std::optional<std::pair<Micros, const GroupRow*>> slowest;
  for (size_t i = 0; i < rows.size(); ++i) {
    const std::optional<Micros> behind =
        rows[i].knows_lag() ? behind_for(*rows[i].position) : std::nullopt;
    if (behind && (!slowest || *behind > slowest->first)) slowest = {*behind, &rows[i]};
    const bool ends_topic = i + 1 == rows.size() || rows[i + 1].topic != rows[i].topic;
    if (!slowest || (i >= detailed && !ends_topic)) continue;
    out->AddReal(slowest->second->partition(),
                 std::chrono::duration<double>(slowest->first).count());
    slowest.reset();
  }
}

}  // namespace

void WriteGroups(const std::vector<GroupReading>& groups, size_t detailed,
                 const BehindFor& behind_for, MetricsText* out) {
  if (groups.empty()) return;
  WriteConsumerProtocol(groups, out);
  std::deque<std::string> topics;
  std::vector<GroupRow> rows;
  out->Begin("kafka_consumergroup_members", kGauge, "Members of the group.");
  for (const GroupReading& group : groups) {
    if (group.is_share_state) continue;
    const std::string label = Label("consumergroup", group.id);
    out->Add(label, group.members);
    for (const GroupPosition& position : group.positions) {
      if (&position == group.positions.data() || rows.back().position->topic != position.topic)
        topics.push_back(label + "," + Label("topic", position.topic));
      rows.push_back({&topics.back(), &position});
    }
  }
  const std::span<const GroupRow> shown(rows.data(), std::min(rows.size(), detailed));
  WriteShareState(groups, detailed - shown.size(), out);
  out->Begin("kafka_consumergroup_current_offset", kGauge, "What the group will read next.");
  for (const GroupRow& row : shown) {
    if (row.position->committed != kNoOffset) {
      out->Add(row.partition(), row.position->committed.value());
    }
  }
  out->Begin("kafka_consumergroup_current_offset_sum", kGauge,
             "The same, of all partitions of the topic.");
  WriteSums(
      rows,
      [](const GroupRow& row) {
        return std::optional(std::max<int64_t>(row.position->committed.value(), 0));
      },
      out);
  out->Begin("kafka_consumergroup_lag", kGauge, "Records that the group has not read.");
  for (const GroupRow& row : shown) {
    if (row.knows_lag()) out->Add(row.partition(), row.lag());
  }
  out->Begin("kafka_consumergroup_lag_sum", kGauge, "The same, of all partitions of the topic.");
  WriteSums(rows, LagOf, out);
  WriteLagSeconds(rows, detailed, behind_for, out);
}

}  // namespace quorate
