#include "chaos/verify/conclusion.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "chaos/verify/absence.h"

namespace quorate::verify {
namespace {

// A longer stall could hide a gap, or be taken for one.
constexpr Micros kStallThatCounts = std::chrono::seconds(1);

void Decide(Conclusion* conclusion) {
  const Observation& observation = conclusion->observation;
  conclusion->outcome = observation.violations.total() > 0 ? chaos::TestOutcome::kFailed
                        : observation.undecided.empty()    ? chaos::TestOutcome::kPassed
                                                           : chaos::TestOutcome::kInconclusive;
}

int64_t DeparturesIn(const Observation& observation) {
  return std::ranges::count_if(AbsencesIn(observation), &Absence::has_left);
}

int64_t LeaderMovesIn(const Observation& observation) {
  return std::ranges::count(observation.events, ClusterEvent::Kind::kLeaderMoved,
                            &ClusterEvent::kind);
}

// That the test cannot reach a broker may be the fault of its own network, and the broker may have
// had nothing to do with the test. So the metadata has to show what a test partition went through.
void DoubtFailover(Observation* seen) {
  if (LeaderMovesIn(*seen) > 0) return;
  std::set<int32_t> departed;
  for (const Absence& absence : AbsencesIn(*seen)) {
    if (absence.has_left()) departed.insert(absence.broker);
  }
  const auto lost_follower = [&](const ClusterEvent& event) {
    return event.kind == ClusterEvent::Kind::kLeftIsr && !event.is_reassignment &&
           departed.contains(event.broker);
  };
  const auto elected_again = [&](const PartitionStart& one) {
    return one.had_election &&
           (departed.contains(one.leader) || seen->disconnects.contains(one.leader));
  };
  if (std::ranges::any_of(seen->events, lost_follower) ||
      std::ranges::any_of(seen->partitions, elected_again)) {
    return;
  }
  seen->undecided.emplace_back(
      departed.empty() ? "no broker left and no leader moved, so no failover was tested"
                       : "a broker was away, but no test partition had an election or lost a "
                         "replica for that, so no failover was tested");
}

}  // namespace

const char* KindName(Violation::Kind kind) {
  constexpr std::array<const char*, kViolationKinds> kNames = {
      "lost",     "duplicated", "reordered", "offset-went-back", "broken-transaction",
      "long-gap", "other"};
  return kNames.at(static_cast<size_t>(kind));
}

const char* KindText(Violation::Kind kind) {
  constexpr std::array<const char*, kViolationKinds> kTexts = {"lost",
                                                               "duplicated",
                                                               "reordered",
                                                               "offsets that went back",
                                                               "broken transactions",
                                                               "gaps over --max-gap",
                                                               "violations"};
  return kTexts.at(static_cast<size_t>(kind));
}

Micros Conclusion::LongestGap() const {
  Micros longest{0};
  for (const ExplainedGap& gap : gaps) longest = std::max(longest, gap.length);
  return longest;
}

std::vector<std::string> Conclusion::Notes() const {
  constexpr Micros kNotableStall = std::chrono::seconds(1);
  std::vector<std::string> notes;
  for (const auto& [what, stall] : {std::pair("offset commits", observation.commit_stall),
                                    std::pair("transactions", observation.transaction_stall)}) {
    if (stall.length() < kNotableStall) continue;
    notes.push_back(absl::StrFormat("%s stalled for up to %s, from %s", what,
                                    SecondsText(stall.length()),
                                    observation.time.Text(stall.begin)));
  }
  for (const Absence& absence : AbsencesIn(observation)) {
    if (absence.is_open)
      notes.push_back(absl::StrFormat("broker %d has not returned", absence.broker));
  }
  return notes;
}

std::string Conclusion::Summary() const {
  const Figures& figures = observation.figures;
  const std::string stall = gaps.empty() ? "no gap" : "longest gap " + SecondsText(LongestGap());
  return absl::StrFormat("%s, %s; %s, %s; %s written, %s and %s committed",
                         Counted(observation.violations.total(), "violation"), stall,
                         Counted(DeparturesIn(observation), "broker departure"),
                         Counted(LeaderMovesIn(observation), "leader change"),
                         Counted(figures.written, "record"), Counted(figures.commits, "offset"),
                         Counted(figures.transactions, "transaction"));
}

Conclusion Conclude(Observation observation) {
  Conclusion conclusion{.observation = std::move(observation), .gaps = {}};
  conclusion.gaps = ExplainGaps(conclusion.observation);
  Decide(&conclusion);
  return conclusion;
}

Conclusion ConcludeMaintenance(Observation observation, std::optional<Micros> max_gap) {
  Conclusion conclusion = Conclude(std::move(observation));
  Observation& seen = conclusion.observation;
  bool was_throttled = false;
  if (max_gap.has_value()) seen.checked.insert(Violation::Kind::kLongGap);
  for (const ExplainedGap& gap : conclusion.gaps) {
    if (!max_gap.has_value() || gap.length - gap.stalled <= *max_gap) continue;
    const std::string text =
        absl::StrFormat("%s stalled for %s from %s, longer than --max-gap: %s", gap.KindText(),
                        SecondsText(gap.length), seen.time.Text(gap.begin), gap.Explanation());
    if (gap.cause.kind != GapCause::Kind::kThrottled) {
      seen.violations.Add({Violation::Kind::kLongGap, text});
    } else if (!std::exchange(was_throttled, true)) {
      seen.undecided.push_back(text);
    }
  }
  DoubtFailover(&seen);
  const auto longest = std::ranges::max_element(seen.stalls, {}, &Span::length);
  if (longest != seen.stalls.end() && longest->length() >= kStallThatCounts) {
    seen.undecided.push_back(absl::StrFormat("this test itself stalled for %s from %s",
                                             SecondsText(longest->length()),
                                             seen.time.Text(longest->begin)));
  }
  Decide(&conclusion);
  return conclusion;
}

}  // namespace quorate::verify
