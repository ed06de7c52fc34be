#include "chaos/verify/gap_cause.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <span>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "chaos/verify/absence.h"

namespace quorate::verify {
namespace {

using CauseKind = GapCause::Kind;

// The test learns of an event a poll earlier or later than its clients feel it. An error shows that
// something has happened, so a gap with one may reach further for its cause.
Micros SlackFor(const Observation& observation, const PartitionGap& gap) {
  return observation.least_gap + (gap.errors.empty() ? Millis(50) : Millis(500));
}

// A broker that shuts down gives up its leaderships this long before it leaves, at most.
constexpr Micros kShutdownLead = std::chrono::seconds(15);

Micros StalledIn(const Observation& observation, const PartitionGap& gap) {
  Micros stalled{0};
  for (const Span& stall : observation.stalls) {
    stalled +=
        std::max(Micros(0), std::min(stall.end, gap.end()) - std::max(stall.begin, gap.begin));
  }
  return stalled;
}

// Looks for the cause of one gap. The arguments outlive it.
class CauseFinder {
 public:
  CauseFinder(const Observation& observation, const std::vector<Absence>& absences,
              const PartitionGap& gap)
      : observation_(observation),
        absences_(absences),
        gap_(gap),
        from_(gap.begin - SlackFor(observation, gap)),
        until_(gap.end() + SlackFor(observation, gap)),
        nearby_(std::ranges::lower_bound(observation.events, from_, {}, &ClusterEvent::at),
                std::ranges::upper_bound(observation.events, until_, {}, &ClusterEvent::at)) {
    for (const ClusterEvent& event : nearby_) {
      if (event.kind == ClusterEvent::Kind::kLeaderMoved && event.partition == gap.partition)
        moves_.push_back(&event);
    }
    // A move that is noticed before the gap may have made this leader the one that failed.
    if (moves_.size() > 1 && moves_.front()->at < gap.begin && moves_.front()->broker != kNoBroker)
      moves_.erase(moves_.begin());
    leader_ = moves_.empty() ? LeaderBefore(observation, gap.partition, gap.begin)
                             : moves_.front()->previous_leader;
  }

  GapCause Find() const {
    if (2 * StalledIn(observation_, gap_) > gap_.length)
      return {CauseKind::kTestStalled, kNoBroker, "this test did not get to run"};
    if (const Absence* const absence =
            AbsenceOf(leader_, from_, gap_.end() + observation_.least_gap))
      return WithMoves({CauseKind::kLeaderLeft, leader_, "the leader, " + Departure(*absence)},
                       *absence);
    if (!moves_.empty()) return Moved();
    if (std::optional<GapCause> follower = FollowerLeft()) return *follower;
    for (auto fault = observation_.faults.rbegin(); fault != observation_.faults.rend(); ++fault) {
      if (fault->begin < gap_.end() && fault->end > gap_.begin)
        return {CauseKind::kFault, leader_, "injected fault: " + fault->text};
    }
    if (leader_ == kNoBroker) return {CauseKind::kError, leader_, "the partition had no leader"};
    if (!gap_.errors.empty())
      return {CauseKind::kError, leader_, absl::StrFormat("requests to broker %d failed", leader_)};
    return {CauseKind::kSlow, leader_, absl::StrFormat("broker %d responded slowly", leader_)};
  }

 private:
  std::string At(MonoTime at) const { return observation_.time.Text(at); }

  // One that overlaps the time.
  const Absence* AbsenceOf(int32_t broker, MonoTime from, MonoTime until) const {
    const auto found = std::ranges::find_if(absences_, [&](const Absence& one) {
      return one.broker == broker && one.begin <= until && one.end >= std::max(from, gap_.begin);
    });
    return found == absences_.end() ? nullptr : &*found;
  }

  // "broker 1, left at 03:14:07.120"
  std::string Departure(const Absence& absence) const {
    return absl::StrFormat("broker %d, %s at %s", absence.broker,
                           absence.was_silent ? "stopped responding" : "left", At(absence.begin));
  }

  GapCause WithMoves(GapCause cause, const Absence& absence) const {
    const ClusterEvent* const last = moves_.empty() ? nullptr : moves_.back();
    if (last != nullptr) cause.metadata_offset = last->metadata_offset;
    if (last != nullptr && last->broker != kNoBroker && last->broker != leader_) {
      absl::StrAppendFormat(&cause.text, "; broker %d took over at %s", last->broker, At(last->at));
    } else if (!absence.is_open && absence.end <= until_) {
      absl::StrAppendFormat(&cause.text, ", and returned at %s", At(absence.end));
    } else {
      cause.text += "; no other replica took over";
    }
    return cause;
  }

  GapCause Moved() const {
    const ClusterEvent& last = *moves_.back();
    GapCause cause{CauseKind::kLeaderMoved, leader_, "", last.metadata_offset};
    if (last.broker == kNoBroker) {
      cause.text =
          absl::StrFormat("broker %d stopped leading at %s, and no other replica took over",
                          leader_, At(moves_.front()->at));
    } else if (leader_ == kNoBroker || leader_ == last.broker) {
      cause.text = absl::StrFormat("there was no leader until broker %d took over at %s",
                                   last.broker, At(last.at));
    } else {
      cause.text = absl::StrFormat("the leader moved from broker %d to broker %d at %s", leader_,
                                   last.broker, At(last.at));
    }
    // A broker that shuts down also leaves the ISR, unlike one that yields to a preferred leader.
    const Absence* const absence = AbsenceOf(leader_, gap_.end(), gap_.end() + kShutdownLead);
    if (absence != nullptr && IsrExitOf(leader_) != nullptr)
      absl::StrAppendFormat(&cause.text, ", before broker %d left at %s", leader_,
                            At(absence->begin));
    return cause;
  }

  const ClusterEvent* IsrExitOf(int32_t broker) const {
    const auto found = std::ranges::find_if(nearby_, [&](const ClusterEvent& event) {
      return event.kind == ClusterEvent::Kind::kLeftIsr && event.partition == gap_.partition &&
             event.broker == broker;
    });
    return found == nearby_.end() ? nullptr : &*found;
  }

  bool WasInIsr(int32_t broker) const {
    bool was = true;
    for (const ClusterEvent& event : observation_.events) {
      if (event.at >= from_) break;
      if (event.broker != broker || event.partition != gap_.partition) continue;
      if (event.kind == ClusterEvent::Kind::kLeftIsr) was = false;
      if (event.kind == ClusterEvent::Kind::kJoinedIsr) was = true;
    }
    return was;
  }

  std::optional<GapCause> FollowerLeft() const {
    const auto start =
        std::ranges::find(observation_.partitions, gap_.partition, &PartitionStart::name);
    if (start == observation_.partitions.end()) return std::nullopt;
    const bool lacks_replicas = gap_.errors.contains("NOT_ENOUGH_REPLICAS");
    std::optional<GapCause> best;
    MonoTime best_begin;
    for (const int32_t follower : start->replicas) {
      if (follower == leader_) continue;
      const Absence* const absence = AbsenceOf(follower, from_, until_);
      const ClusterEvent* const exit = IsrExitOf(follower);
      // One that is outside the ISR holds back nothing, unless too few replicas remain.
      if (exit == nullptr && (absence == nullptr || (!lacks_replicas && !WasInIsr(follower))))
        continue;
      const MonoTime begin = absence != nullptr ? absence->begin : exit->at;
      if (best.has_value() && begin < best_begin) continue;
      best_begin = begin;
      best = {CauseKind::kFollowerLeft, follower, "a follower, "};
      if (absence != nullptr) best->text += Departure(*absence);
      if (exit == nullptr) continue;
      best->text += absence != nullptr ? "; it" : absl::StrFormat("broker %d,", follower);
      best->text += " left the ISR at " + At(exit->at);
      best->metadata_offset = exit->metadata_offset;
    }
    return best;
  }

  const Observation& observation_;
  const std::vector<Absence>& absences_;
  const PartitionGap& gap_;
  const MonoTime from_;
  const MonoTime until_;
  const std::span<const ClusterEvent> nearby_;
  std::vector<const ClusterEvent*> moves_;  // of the gap's partition
  int32_t leader_ = kNoBroker;              // when the gap began
};

}  // namespace

std::string ExplainedGap::Explanation() const {
  std::vector<std::string> details(errors.begin(), errors.end());
  if (cause.metadata_offset >= 0)
    details.push_back(absl::StrFormat("metadata offset %d", cause.metadata_offset));
  return cause.text + (details.empty() ? "" : " (" + absl::StrJoin(details, ", ") + ")");
}

std::string ExplainedGap::PartitionsText() const {
  return absl::StrJoin(partitions, ",", [](std::string* text, const PartitionName& partition) {
    text->append(std::to_string(partition.index));
  });
}

std::vector<ExplainedGap> ExplainGaps(const Observation& observation) {
  const std::vector<Absence> absences = AbsencesIn(observation);
  std::vector<PartitionGap> gaps = observation.gaps;
  std::ranges::stable_sort(gaps, {}, &PartitionGap::begin);
  std::vector<ExplainedGap> explained;
  size_t first_open = 0;  // Those before it have ended before the current gap.
  for (const PartitionGap& gap : gaps) {
    const GapCause cause = CauseFinder(observation, absences, gap).Find();
    const auto overlaps = [&gap](const ExplainedGap& one) {
      return one.begin + one.length > gap.begin;
    };
    while (first_open < explained.size() && !overlaps(explained[first_open])) ++first_open;
    auto same = std::find_if(explained.begin() + static_cast<ptrdiff_t>(first_open),
                             explained.end(), [&](const ExplainedGap& one) {
                               return overlaps(one) && one.kind == gap.kind &&
                                      one.cause.kind == cause.kind &&
                                      one.cause.broker == cause.broker &&
                                      !one.partitions.contains(gap.partition);
                             });
    if (same == explained.end()) same = explained.insert(same, {gap.kind, gap.begin});
    same->partitions.insert(gap.partition);
    same->errors.insert(gap.errors.begin(), gap.errors.end());
    same->is_open = same->is_open || gap.is_open;
    if (gap.length <= same->length) continue;
    same->length = gap.length;
    same->stalled = StalledIn(observation, gap);
    same->cause = cause;
  }
  return explained;
}

}  // namespace quorate::verify
