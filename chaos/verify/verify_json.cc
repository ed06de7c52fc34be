#include "chaos/verify/verify_json.h"

#include <array>
#include <nlohmann/json.hpp>

#include "history/moment.h"

namespace quorate::verify {
namespace {

using nlohmann::json;

// In the order of their enums.
constexpr std::array kOutcomeNames = {"passed", "failed", "inconclusive"};
constexpr std::array kCauseNames = {"test-stalled", "throttled",     "leader-left",
                                    "leader-moved", "follower-left", "silent",
                                    "fault",        "error",         "slow"};
constexpr std::array kEventNames = {"unreachable",  "silent",   "reachable",
                                    "unlisted",     "listed",   "new-address",
                                    "leader-moved", "left-isr", "joined-isr"};

json UnlessNegative(int64_t value) { return value < 0 ? json() : json(value); }

json GapJson(const TimeBase& time, const ExplainedGap& gap) {
  json partitions = json::array();
  for (const PartitionName& partition : gap.partitions) partitions.push_back(partition.index);
  return {{"kind", gap.KindText()},
          {"time", TimeText(time.WallAt(gap.begin))},
          {"at_ms", time.ElapsedMs(gap.begin)},
          {"duration_ms", gap.length / Millis(1)},
          {"ended", !gap.is_open},
          {"topic", gap.partitions.begin()->topic},
          {"partitions", partitions},
          {"cause", kCauseNames.at(static_cast<size_t>(gap.cause.kind))},
          {"broker", UnlessNegative(gap.cause.broker)},
          {"errors", gap.errors},
          {"metadata_offset", UnlessNegative(gap.cause.metadata_offset)},
          {"text", gap.cause.text}};
}

json EventJson(const TimeBase& time, const ClusterEvent& event) {
  return {{"kind", kEventNames.at(static_cast<size_t>(event.kind))},
          {"time", TimeText(time.WallAt(event.at))},
          {"at_ms", time.ElapsedMs(event.at)},
          {"broker", UnlessNegative(event.broker)},
          {"partition", event.partition.topic.empty() ? json() : json(event.partition.index)},
          {"metadata_offset", UnlessNegative(event.metadata_offset)},
          {"text", event.Text()}};
}

json OutageJson(const TimeBase& time, const Outage& outage) {
  return {{"kind",
           KindName(outage.is_offline ? Violation::Kind::kOffline : Violation::Kind::kUnderMinIsr)},
          {"time", TimeText(time.WallAt(outage.begin))},
          {"at_ms", time.ElapsedMs(outage.begin)},
          {"duration_ms", (outage.end - outage.begin) / Millis(1)},
          {"ended", !outage.is_open},
          {"topic", outage.topic},
          {"partitions", outage.partitions},
          {"text", outage.cause}};
}

json ViolationJson(const Violation& violation) {
  const bool has_partition = !violation.partition.topic.empty();
  return {{"kind", KindName(violation.kind)},
          {"count", violation.count},
          {"topic", has_partition ? json(violation.partition.topic) : json()},
          {"partition", has_partition ? json(violation.partition.index) : json()},
          {"first_number", UnlessNegative(violation.first_number)},
          {"offset", UnlessNegative(violation.offset)},
          {"group", violation.group.empty() ? json() : json(violation.group)},
          {"text", violation.text}};
}

}  // namespace

std::string ConclusionJson(const Conclusion& conclusion) {
  const Observation& seen = conclusion.observation;
  json counts = json::object();
  for (size_t i = 0; i < kViolationKinds; ++i) {
    const auto kind = static_cast<Violation::Kind>(i);
    if (kind != Violation::Kind::kOther) counts[KindName(kind)] = seen.violations.CountOf(kind);
  }
  json violations = json::array();
  for (const Violation& one : seen.violations.kept()) violations.push_back(ViolationJson(one));
  json gaps = json::array();
  for (const ExplainedGap& one : conclusion.gaps) gaps.push_back(GapJson(seen.time, one));
  json events = json::array();
  for (const ClusterEvent& one : seen.events) events.push_back(EventJson(seen.time, one));
  json outages = json::array();
  for (const Outage& one : seen.outages) outages.push_back(OutageJson(seen.time, one));
  const json all = {{"schema", "quorate.chaos.verify/1"},
                    {"verdict", kOutcomeNames.at(static_cast<size_t>(conclusion.outcome))},
                    {"inconclusive", seen.undecided},
                    {"not_checked", seen.not_checked},
                    {"began", TimeText(seen.time.wall_ms)},
                    {"duration_ms", seen.time.ElapsedMs(seen.end)},
                    {"brokers", seen.brokers},
                    {"counts", counts},
                    {"violation_count", seen.violations.total()},
                    {"violations", violations},
                    {"least_gap_ms", seen.least_gap / Millis(1)},
                    {"longest_gap_ms", conclusion.LongestGap() / Millis(1)},
                    {"longest_commit_stall_ms", seen.commit_stall.length() / Millis(1)},
                    {"longest_transaction_stall_ms", seen.transaction_stall.length() / Millis(1)},
                    {"gaps", gaps},
                    {"omitted_gaps", seen.omitted_gaps},
                    {"events", events},
                    {"outages", outages},
                    {"partitions_watched", seen.watched_partitions},
                    {"sample_period_ms", seen.sample_period / Millis(1)},
                    {"records_written", seen.figures.written},
                    {"records_read", seen.figures.read},
                    {"offsets_committed", seen.figures.commits},
                    {"transactions_committed", seen.figures.transactions}};
  return all.dump(-1, ' ', false, json::error_handler_t::replace);
}

}  // namespace quorate::verify
