#include "chaos/verify/recorded_plan.h"

#include <algorithm>
#include <chrono>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "chaos/incident_plan.h"
#include "chaos/verify/absence.h"

namespace quorate::verify {
namespace {

using chaos::Incident;

// A broker that still leads so long after it left has not handed its partitions over.
constexpr Micros kCrashEvidence = Millis(500);
// Leaders move so long before a broker leaves, and after it has returned, without further cause.
constexpr Micros kBeforeDeparture = std::chrono::seconds(15);
constexpr Micros kLeastPause = std::chrono::seconds(1);
constexpr Micros kSameMove = std::chrono::seconds(1);

Incident::Kind KindOfAbsence(const Observation& seen, const Absence& absence) {
  using enum Incident::Kind;
  if (!absence.was_unreachable) return absence.was_silent ? kSilence : kIsolation;
  const MonoTime later = std::min(absence.begin + kCrashEvidence, absence.end);
  const auto still_leads = [&](const PartitionStart& partition) {
    return LeaderBefore(seen, partition.name, later) == absence.broker;
  };
  return std::ranges::any_of(seen.partitions, still_leads) ? kCrash : kShutdown;
}

Incident IncidentOf(const Observation& seen, const Absence& absence) {
  using enum Incident::Kind;
  Incident incident{.kind = KindOfAbsence(seen, absence),
                    .begin = seen.time.WallAt(absence.begin),
                    .end = seen.time.WallAt(absence.end),
                    .source = absl::StrFormat("Broker %d %s at %s", absence.broker,
                                              absence.has_left() ? "left" : "stopped responding",
                                              seen.time.Text(absence.begin)),
                    .broker = absence.broker};
  for (const ClusterEvent& event : seen.events) {
    if (event.broker != absence.broker || event.at < absence.begin || event.at > absence.end)
      continue;
    const bool may_linger = incident.kind == kCrash || incident.kind == kSilence;
    if (event.kind == ClusterEvent::Kind::kUnlisted && may_linger && incident.linger == Millis(0))
      incident.linger = std::chrono::duration_cast<Millis>(event.at - absence.begin);
    if (event.kind == ClusterEvent::Kind::kNewAddress && absence.was_unreachable) {
      incident.old_address =
          absence.was_silent ? chaos::OldAddress::kSilent : chaos::OldAddress::kRefusing;
    }
  }
  return incident;
}

}  // namespace

std::string RecordedPlan(const Observation& observation) {
  chaos::Incidents story{observation.brokers, {}, {}};
  const std::vector<Absence> absences = AbsencesIn(observation);
  for (const Absence& absence : absences) {
    if (absence.has_left() || absence.end - absence.begin >= kLeastPause)
      story.incidents.push_back(IncidentOf(observation, absence));
  }
  MonoTime last_move = observation.time.begin - kSameMove;
  for (const ClusterEvent& event : observation.events) {
    if (event.kind != ClusterEvent::Kind::kLeaderMoved) continue;
    // The steps above cause these by themselves, and so does the return to a preferred leader.
    const auto explains = [&event](const Absence& one) {
      return (one.broker == event.previous_leader && one.begin - kBeforeDeparture <= event.at &&
              event.at <= one.end) ||
             (one.broker == event.broker && one.begin <= event.at);
    };
    if (std::ranges::any_of(absences, explains) || event.at - last_move < kSameMove) continue;
    last_move = event.at;
    const WallMillis at = observation.time.WallAt(event.at);
    story.incidents.push_back({Incident::Kind::kLeaderChange, at, at,
                               "A leader moved at " + observation.time.Text(event.at)});
  }
  const std::string plan = absl::StrJoin(chaos::IncidentPlan(story).lines, "\n") + "\n";
  return story.incidents.empty() ? plan + "# Nothing happened\nwait 1s\n" : plan;
}

}  // namespace quorate::verify
