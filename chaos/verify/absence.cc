#include "chaos/verify/absence.h"

#include <algorithm>
#include <cstddef>
#include <map>

namespace quorate::verify {

std::vector<Absence> AbsencesIn(const Observation& observation) {
  using enum ClusterEvent::Kind;
  // What keeps a broker's latest absence open.
  struct State {
    size_t absence = 0;
    bool has_failed = false;
    bool is_unlisted = false;
  };
  // The last response of a broker that shuts down can arrive just after it was unlisted.
  constexpr Micros kSameAbsence = Millis(300);
  std::vector<Absence> absences;
  std::map<int32_t, State> states;
  for (const ClusterEvent& event : observation.events) {
    const bool begins =
        event.kind == kUnreachable || event.kind == kSilent || event.kind == kUnlisted;
    const bool is_known = states.contains(event.broker);
    if (!begins && (!is_known || (event.kind != kReachable && event.kind != kListed))) continue;
    State& state = states[event.broker];
    if (begins && (!is_known || absences[state.absence].end + kSameAbsence < event.at)) {
      state.absence = absences.size();
      absences.push_back({event.broker, event.at, observation.end, true, event.kind == kSilent});
    }
    Absence& absence = absences[state.absence];
    if (!begins && !absence.is_open) continue;
    (event.kind == kUnlisted || event.kind == kListed ? state.is_unlisted : state.has_failed) =
        begins;
    absence.was_unreachable = absence.was_unreachable || event.kind == kUnreachable;
    absence.was_unlisted = absence.was_unlisted || event.kind == kUnlisted;
    absence.is_open = state.has_failed || state.is_unlisted;
    absence.end = absence.is_open ? observation.end : event.at;
  }
  return absences;
}

int32_t LeaderBefore(const Observation& observation, const PartitionName& partition, MonoTime at) {
  const auto start = std::ranges::find(observation.partitions, partition, &PartitionStart::name);
  int32_t leader = start == observation.partitions.end() ? kNoBroker : start->leader;
  for (const ClusterEvent& event : observation.events) {
    if (event.at >= at) break;
    if (event.kind == ClusterEvent::Kind::kLeaderMoved && event.partition == partition)
      leader = event.broker;
  }
  return leader;
}

}  // namespace quorate::verify
