#include "chaos/verify/cause_finder.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <span>
#include <string>

#include "absl/strings/str_format.h"
#include "proto/kafka/error.h"

namespace quorate::verify {
namespace {

using CauseKind = GapCause::Kind;

// With many brokers, each is asked less often.
constexpr Micros kNoticeDelay = Millis(1500);
// A broker that shuts down gives up its leaderships this long before it leaves, at most.
constexpr Micros kShutdownLead = std::chrono::seconds(15);

// The test learns of an event a poll earlier or later than its clients feel it. An error shows that
// something has happened, so a gap with one may reach further for its cause.
Micros SlackFor(const Observation& observation, const PartitionGap& gap) {
  return observation.least_gap + (gap.errors.empty() ? Millis(50) : Millis(500));
}

// What may have caused a gap, and when that began.
struct Suspect {
  GapCause cause;
  MonoTime since;
};

// The search for one gap. The arguments outlive it.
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
    // Once a new leader has ended the gap, a later election is another matter.
    while (moves_.size() > 1 && moves_.back()->at > gap.end() &&
           moves_[moves_.size() - 2]->broker != kNoBroker) {
      moves_.pop_back();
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
    if (gap_.is_throttled)
      return {CauseKind::kThrottled, leader_, "a quota throttled this test; try a lower --rate"};
    const std::optional<Suspect> replica = FirstOf(LeaderFailure(), FollowerFailure());
    if (replica.has_value() &&
        (!gap_.began_rejected || replica->since <= gap_.begin + observation_.least_gap)) {
      return replica->cause;
    }
    GapCause cause = OtherCause();
    if (replica.has_value()) cause.text += "; then " + replica->cause.text;
    return cause;
  }

 private:
  std::string At(MonoTime at) const { return observation_.time.Text(at); }

  std::optional<Suspect> FirstOf(std::optional<Suspect> leader,
                                 std::optional<Suspect> follower) const {
    if (!leader.has_value() || !follower.has_value()) return leader.has_value() ? leader : follower;
    // The failover was over before too few replicas remained.
    if (lacks_replicas_ && !moves_.empty() && moves_.back()->at < gap_.begin) return follower;
    if (follower->since + observation_.least_gap < leader->since) {
      follower->cause.text += "; then " + leader->cause.text;
      return follower;
    }
    if (lacks_replicas_ || leader->since + observation_.least_gap < follower->since)
      leader->cause.text += "; then " + follower->cause.text;
    return leader;
  }

  GapCause OtherCause() const {
    for (auto fault = observation_.faults.rbegin(); fault != observation_.faults.rend(); ++fault) {
      if (fault->begin < gap_.end() && fault->end > gap_.begin)
        return {CauseKind::kFault, leader_, "injected fault: " + fault->text};
    }
    if (leader_ == kNoBroker) return {CauseKind::kError, leader_, "the partition had no leader"};
    if (!gap_.errors.empty())
      return {CauseKind::kError, leader_, absl::StrFormat("requests to broker %d failed", leader_)};
    // An acknowledgement also waits for the followers.
    const bool is_write = gap_.kind == PartitionGap::Kind::kWrites;
    return {CauseKind::kSlow, leader_,
            absl::StrFormat("broker %d%s responded slowly", leader_,
                            is_write ? " or one of its followers" : "")};
  }

  // The first one that overlaps the time. If the broker has left in any of them, it is that one.
  const Absence* AbsenceOf(int32_t broker, MonoTime from, MonoTime until) const {
    const Absence* found = nullptr;
    for (const Absence& one : absences_) {
      if (one.broker != broker || one.begin > until || one.end < from) continue;
      if (one.has_left()) return &one;
      if (found == nullptr) found = &one;
    }
    return found;
  }

  // "broker 1, left at 03:14:07.120"
  std::string Departure(const Absence& absence) const {
    return absl::StrFormat("broker %d, %s at %s", absence.broker,
                           absence.was_silent ? "stopped responding" : "left", At(absence.begin));
  }

  std::optional<Suspect> LeaderFailure() const {
    const Absence* const absence =
        AbsenceOf(leader_, gap_.begin, gap_.end() + observation_.least_gap);
    if (absence == nullptr && moves_.empty()) return std::nullopt;
    const MonoTime since = std::min(absence == nullptr ? MonoTime::Max() : absence->begin,
                                    moves_.empty() ? MonoTime::Max() : moves_.front()->at);
    // A broker that shuts down is often slow while it hands its partitions over.
    const bool is_handover = absence == nullptr || (!absence->has_left() && !moves_.empty() &&
                                                    absence->end - absence->begin < kNoticeDelay);
    Suspect suspect{is_handover ? Moved() : Left(*absence), since};
    if (!moves_.empty()) {
      suspect.cause.metadata_offset = moves_.back()->metadata_offset;
      const MonoTime later = moves_.back()->at + kNoticeDelay;
      const Absence* const next = AbsenceOf(moves_.back()->broker, later, later);
      if (next != nullptr && next->was_unreachable && later < gap_.end())
        absl::StrAppendFormat(&suspect.cause.text, "; broker %d was unreachable", next->broker);
    }
    return suspect;
  }

  GapCause Left(const Absence& absence) const {
    GapCause cause{absence.has_left() ? CauseKind::kLeaderLeft : CauseKind::kSilent, leader_,
                   "the leader, " + Departure(absence)};
    const ClusterEvent* const last = moves_.empty() ? nullptr : moves_.back();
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
    GapCause cause{CauseKind::kLeaderMoved, leader_};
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
    if (absence != nullptr && absence->has_left() && IsrExitOf(leader_) != nullptr)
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

  std::optional<Suspect> FailureOf(int32_t follower) const {
    const Absence* const absence = AbsenceOf(follower, gap_.begin, gap_.end());
    const ClusterEvent* const exit = IsrExitOf(follower);
    // An ISR change either ends the wait for a follower, or leaves too few replicas.
    const bool has_changed_isr =
        exit != nullptr && (lacks_replicas_ || exit->at >= gap_.end() - kNoticeDelay);
    // No fetch waits for a follower that is merely slow.
    const bool has_just_failed =
        absence != nullptr && absence->begin >= from_ && WasInIsr(follower) &&
        absence->begin <= gap_.begin + std::min(kNoticeDelay, gap_.length / 2) &&
        (absence->has_left() || gap_.kind == PartitionGap::Kind::kWrites);
    const bool is_missed = absence != nullptr && absence->has_left() && lacks_replicas_;
    if (!has_changed_isr && !has_just_failed && !is_missed) return std::nullopt;
    const bool is_silent = exit == nullptr && !absence->has_left();
    GapCause cause{is_silent ? CauseKind::kSilent : CauseKind::kFollowerLeft, follower,
                   "a follower, " + (absence != nullptr ? Departure(*absence) : "")};
    if (exit != nullptr) {
      cause.text += absence != nullptr ? "; it" : absl::StrFormat("broker %d,", follower);
      cause.text += " left the ISR at " + At(exit->at);
      cause.metadata_offset = exit->metadata_offset;
    }
    return Suspect{cause, absence != nullptr ? absence->begin : exit->at};
  }

  // Of several, the last one to fail has left too few replicas, and the first one began a wait.
  std::optional<Suspect> FollowerFailure() const {
    const auto start =
        std::ranges::find(observation_.partitions, gap_.partition, &PartitionStart::name);
    if (start == observation_.partitions.end()) return std::nullopt;
    std::optional<Suspect> best;
    for (const int32_t follower : start->replicas) {
      const std::optional<Suspect> one = follower == leader_ ? std::nullopt : FailureOf(follower);
      if (one.has_value() && (!best.has_value() || (one->since > best->since) == lacks_replicas_))
        best = one;
    }
    return best;
  }

  const Observation& observation_;
  const std::vector<Absence>& absences_;
  const PartitionGap& gap_;
  const MonoTime from_;
  const MonoTime until_;
  const std::span<const ClusterEvent> nearby_;
  const bool lacks_replicas_ =
      gap_.errors.contains(std::string(kafka::Name(kafka::KafkaError::kNotEnoughReplicas)));
  std::vector<const ClusterEvent*> moves_;  // of the gap's partition
  int32_t leader_ = kNoBroker;              // when the gap began
};

}  // namespace

Micros StalledIn(const Observation& observation, const PartitionGap& gap) {
  Micros stalled{0};
  for (const Span& stall : observation.stalls) {
    stalled +=
        std::max(Micros(0), std::min(stall.end, gap.end()) - std::max(stall.begin, gap.begin));
  }
  return stalled;
}

GapCause FindCause(const Observation& observation, const std::vector<Absence>& absences,
                   const PartitionGap& gap) {
  return CauseFinder(observation, absences, gap).Find();
}

}  // namespace quorate::verify
