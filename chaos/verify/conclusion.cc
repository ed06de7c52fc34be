#include "chaos/verify/conclusion.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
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

// A broker that restarts between two requests of the test leaves only a closed connection.
bool HasLeft(const Observation& seen, const std::vector<Absence>& absences, int32_t broker,
             MonoTime election) {
  constexpr Micros kSameRestart = std::chrono::seconds(2);
  const auto [first, last] = seen.disconnects.equal_range(broker);
  return std::ranges::any_of(
             absences,
             [&](const Absence& one) { return one.broker == broker && one.has_left(); }) ||
         std::any_of(first, last, [&](const auto& one) {
           return std::chrono::abs(one.second - election) <= kSameRestart;
         });
}

// That the test cannot reach a broker may be the fault of its own network, and the broker may have
// had nothing to do with the test. So the metadata has to show what a test partition went through.
void DoubtFailover(const Maintenance& expected, Observation* seen) {
  const std::vector<Absence> absences = AbsencesIn(*seen);
  const auto is_failover = [&](const ClusterEvent& event) {
    if (event.kind == ClusterEvent::Kind::kLeaderMoved)
      return expected.moves_only_leaders ||
             HasLeft(*seen, absences, event.previous_leader, event.at);
    return event.kind == ClusterEvent::Kind::kLeftIsr && !event.is_reassignment &&
           HasLeft(*seen, absences, event.broker, event.at);
  };
  const auto elected_again = [&](const PartitionStart& one) {
    return one.election.has_value() && HasLeft(*seen, absences, one.leader, *one.election);
  };
  if (std::ranges::any_of(seen->events, is_failover) ||
      std::ranges::any_of(seen->partitions, elected_again)) {
    return;
  }
  seen->undecided.emplace_back(
      DeparturesIn(*seen) > 0
          ? "a broker was away, but no test partition had an election or lost a "
            "replica for that, so no failover was tested"
      : LeaderMovesIn(*seen) > 0 ? "leaders moved, but no broker left; add --leaders-only if that "
                                   "is all that was to happen"
                                 : "no broker left and no leader moved, so no failover was tested");
}

void DoubtReturns(const Maintenance& expected, Observation* seen) {
  std::set<int32_t> away;
  for (const Absence& absence : AbsencesIn(*seen)) {
    if (absence.is_open) away.insert(absence.broker);
  }
  for (const int32_t id : away) {
    if (std::ranges::count(expected.removed_brokers, id) > 0) continue;
    seen->undecided.push_back(absl::StrFormat(
        "broker %1$d has not returned; add --expect-removal %1$d if it was to be removed", id));
  }
  for (const int32_t id : expected.removed_brokers) {
    seen->checked.insert(Violation::Kind::kUnderReplicated);
    if (!away.contains(id))
      seen->undecided.push_back(
          absl::StrFormat("broker %d was to be removed, but has not left", id));
  }
  for (const auto& [id, partitions] : seen->lagging) {
    if (away.contains(id) && std::ranges::count(expected.removed_brokers, id) > 0) {
      seen->violations.Add({Violation::Kind::kUnderReplicated,
                            absl::StrFormat("broker %d was removed while it was a replica of %s",
                                            id, Counted(partitions, "partition")),
                            partitions});
    }
    if (away.contains(id)) continue;
    seen->undecided.push_back(absl::StrFormat(
        "broker %d has not rejoined the ISR of %s; let the command wait for that, or add --minutes",
        id, Counted(partitions, "partition")));
  }
}

void AddOutages(Observation* seen) {
  constexpr size_t kMaxNamedPartitions = 10;
  for (const Outage& outage : seen->outages) {
    const std::vector<int32_t>& all = outage.partitions;
    const std::string which = all.size() > kMaxNamedPartitions
                                  ? absl::StrFormat("%d partitions of %s", all.size(), outage.topic)
                                  : absl::StrFormat("%s-%s", outage.topic, absl::StrJoin(all, ","));
    seen->violations.Add(
        {.kind = outage.is_offline ? Violation::Kind::kOffline : Violation::Kind::kUnderMinIsr,
         .text = absl::StrFormat("%s %s %s from %s, for %s%s: %s", which,
                                 all.size() > 1 ? "were" : "was",
                                 outage.is_offline ? "offline" : "below min.insync.replicas",
                                 seen->time.Text(outage.begin), outage.is_open ? "more than " : "",
                                 SecondsText(outage.end - outage.begin), outage.cause),
         .count = std::ssize(all),
         .partition = {outage.topic, all.front()}});
  }
}

std::array<std::pair<const char*, Span>, 2> StallsOf(const Observation& seen) {
  return {{{"offset commits", seen.commit_stall}, {"transactions", seen.transaction_stall}}};
}

void AddLongStalls(Micros max_gap, Observation* seen) {
  for (const auto& [what, stall] : StallsOf(*seen)) {
    Micros length = stall.length();
    for (const Span& own : seen->stalls)
      length -=
          std::max(std::min(own.end, stall.end) - std::max(own.begin, stall.begin), Micros(0));
    if (length <= max_gap) continue;
    seen->violations.Add(
        {Violation::Kind::kLongGap,
         absl::StrFormat("%s stalled for %s from %s, longer than --max-gap", what,
                         SecondsText(stall.length()), seen->time.Text(stall.begin))});
  }
}

}  // namespace

const KindWords& WordsFor(Violation::Kind kind) {
  static constexpr std::array<KindWords, kViolationKinds> kWords = {{
      {"lost", "lost", "no record is lost"},
      {"duplicated", "duplicated", "no record is duplicated"},
      {"reordered", "reordered", "no record is reordered"},
      {"offset-went-back", "offsets that went back", "no offset goes back"},
      {"broken-transaction", "broken transactions", "no transaction is broken"},
      {"long-gap", "gaps over --max-gap", "no gap is too long"},
      {"offline", "offline partitions", "no partition is offline"},
      {"under-min-isr", "partitions below min.insync.replicas",
       "no partition is below min.insync.replicas"},
      {"under-replicated", "replicas on removed brokers", "no removed broker has replicas"},
      {"records-removed", "records removed from other topics", "no other topic loses records"},
      {"group-rewound", "rewound offsets of other groups", "no other group is rewound"},
      {"other", "violations", "no guarantee is broken"},
  }};
  return kWords.at(static_cast<size_t>(kind));
}

Micros Conclusion::LongestGap() const {
  Micros longest{0};
  for (const ExplainedGap& gap : gaps) longest = std::max(longest, gap.length);
  return longest;
}

std::vector<std::string> Conclusion::Notes() const {
  constexpr Micros kNotableStall = std::chrono::seconds(1);
  std::vector<std::string> notes;
  for (const auto& [what, stall] : StallsOf(observation)) {
    if (stall.length() < kNotableStall) continue;
    notes.push_back(absl::StrFormat("%s stalled for up to %s, from %s", what,
                                    SecondsText(stall.length()),
                                    observation.time.Text(stall.begin)));
  }
  if (observation.sample_period > Micros(0)) {
    notes.push_back(absl::StrFormat(
        "%s of other topics were sampled every %s, so a shorter outage can go unnoticed",
        Counted(observation.watched_partitions, "partition"),
        SecondsText(observation.sample_period)));
  }
  return notes;
}

std::string Conclusion::AbsenceText() const {
  Micros longest{0};
  for (const Absence& one : AbsencesIn(observation))
    longest = std::max(longest, one.end - one.begin);
  return "longest absence of a broker " + SecondsText(longest);
}

std::string Conclusion::Summary() const {
  const Figures& figures = observation.figures;
  const std::string stall = gaps.empty() ? "no gap" : "longest gap " + SecondsText(LongestGap());
  return absl::StrFormat("%s, %s; %s, %s, %s; %s written, %s and %s committed",
                         Counted(observation.violations.total(), "violation"), stall,
                         Counted(DeparturesIn(observation), "broker departure"),
                         Counted(LeaderMovesIn(observation), "leader change"), AbsenceText(),
                         Counted(figures.written, "record"), Counted(figures.commits, "offset"),
                         Counted(figures.transactions, "transaction"));
}

Conclusion Conclude(Observation observation) {
  Conclusion conclusion{.observation = std::move(observation), .gaps = {}};
  conclusion.gaps = ExplainGaps(conclusion.observation);
  Decide(&conclusion);
  return conclusion;
}

Conclusion ConcludeMaintenance(Observation observation, const Maintenance& expected) {
  Conclusion conclusion = Conclude(std::move(observation));
  Observation& seen = conclusion.observation;
  bool was_throttled = false;
  seen.checked.insert(Violation::Kind::kLongGap);
  for (const ExplainedGap& gap : conclusion.gaps) {
    if (gap.length - gap.stalled <= expected.max_gap) continue;
    const std::string text =
        absl::StrFormat("%s stalled for %s from %s, longer than --max-gap: %s", gap.KindText(),
                        SecondsText(gap.length), seen.time.Text(gap.begin), gap.Explanation());
    if (gap.cause.kind != GapCause::Kind::kThrottled) {
      seen.violations.Add({Violation::Kind::kLongGap, text});
    } else if (!std::exchange(was_throttled, true)) {
      seen.undecided.push_back(text);
    }
  }
  // A quota holds back the other requests too.
  if (!was_throttled) AddLongStalls(expected.max_gap, &seen);
  AddOutages(&seen);
  DoubtFailover(expected, &seen);
  DoubtReturns(expected, &seen);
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
