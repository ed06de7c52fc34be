#include "chaos/verify/recorded_plan.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <vector>

#include "absl/strings/str_format.h"
#include "chaos/verify/absence.h"
#include "history/moment.h"

namespace quorate::verify {
namespace {

// A broker that still leads so long after it left has not handed its partitions over.
constexpr Micros kCrashEvidence = Millis(500);
// Leaders move so long before a broker leaves, and after it has returned, without further cause.
constexpr Micros kBeforeDeparture = std::chrono::seconds(15);
constexpr Micros kLeastPause = std::chrono::seconds(1);
constexpr Micros kSameMove = std::chrono::seconds(1);

std::string PlanDuration(Micros time) {
  return absl::StrFormat("%.1fs", std::max(0.1, static_cast<double>(time.count()) / 1e6));
}

const char* EventFor(const Observation& seen, const Absence& absence) {
  if (!absence.was_unreachable) return absence.was_silent ? "pause" : "isolate";
  const MonoTime later = std::min(absence.begin + kCrashEvidence, absence.end);
  const auto still_leads = [&](const PartitionStart& partition) {
    return LeaderBefore(seen, partition.name, later) == absence.broker;
  };
  return std::ranges::any_of(seen.partitions, still_leads) ? "kill" : "stop";
}

}  // namespace

std::string RecordedPlan(const Observation& observation) {
  std::multimap<MonoTime, std::string> steps;  // each with its title
  const std::vector<Absence> absences = AbsencesIn(observation);
  MonoTime end = observation.time.begin;
  for (const Absence& absence : absences) {
    if (!absence.has_left() && absence.end - absence.begin < kLeastPause) continue;
    const auto node =
        std::ranges::find(observation.brokers, absence.broker) - observation.brokers.begin() + 1;
    steps.emplace(
        absence.begin,
        absl::StrFormat("# Broker %d %s at %s\ndo %s %d --for %s\n", absence.broker,
                        absence.has_left() ? "left" : "stopped responding",
                        observation.time.Text(absence.begin), EventFor(observation, absence), node,
                        PlanDuration(absence.end - absence.begin)));
    end = std::max(end, absence.end);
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
    steps.emplace(event.at, absl::StrFormat("# A leader moved at %s\ndo move-leader {topic}/0\n",
                                            observation.time.Text(event.at)));
  }
  std::string plan =
      absl::StrFormat("# Recorded from %s. Run it with --nodes %d.\n\n",
                      TimeText(observation.time.wall_ms), observation.brokers.size());
  for (auto step = steps.begin(); step != steps.end(); ++step) {
    const auto next = std::next(step);
    const MonoTime until = next == steps.end() ? end : next->first;
    plan += step->second + "wait " + PlanDuration(until - step->first) + "\n";
  }
  return steps.empty() ? plan + "# Nothing happened\nwait 1s\n" : plan;
}

}  // namespace quorate::verify
