#include "controller/time_control.h"

#include <algorithm>
#include <utility>

#include "base/fault_point.h"
#include "metadata/cluster_time.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

// What heartbeats cost on their way is no reason to move the clock.
constexpr int64_t kNoise = 100;

using Times = std::vector<WallMillis>;

// The middle one of `ascending`; of two the one that is nearer to `from`.
WallMillis MiddleOf(const Times& ascending, WallMillis from) {
  const WallMillis lower = ascending[(ascending.size() - 1) / 2];
  const WallMillis upper = ascending[ascending.size() / 2];
  return std::abs(from - lower) <= std::abs(upper - from) ? lower : upper;
}

// Those of `ascending` in [first, last].
Times Within(const Times& ascending, WallMillis first, WallMillis last) {
  return {std::lower_bound(ascending.begin(), ascending.end(), first),
          std::upper_bound(ascending.begin(), ascending.end(), last)};
}

// What the time is from now on, as most of the clocks `shown` have parted from it: it was `from`
// last. `ran`: it has run on until now. `most`: few brokers are missing. nullopt: who is right
// cannot be told from these alone.
std::optional<WallMillis> NextTime(const Times& shown, WallMillis from, bool ran, bool most) {
  if (!ran) {
    // Time does not run backwards: a clock that is behind it is the wrong one.
    const Times later = Within(shown, from, INT64_MAX);
    if (!later.empty()) return MiddleOf(later, from);
  }
  if (!most) return std::nullopt;
  return MiddleOf(shown, from);
}

}  // namespace

void TimeControl::Begin() {
  began_ = followed_ = clock_.Now();
  voices_.clear();
}

void TimeControl::Hear(NodeId broker, const pb::HeartbeatRequest& told) {
  if (told.has_cluster_time() && !clock_.Read()) {
    clock_.Learn({told.cluster_time().era(), told.cluster_time().time_ms()}, Micros(0));
  }
  if (told.machine_time_ms() == 0) return;  // of an older version
  const MonoTime now = clock_.Now();
  const Micros at_zero = Millis(told.machine_time_ms()) - now.since_zero();
  const auto known = voices_.find(broker);
  voices_[broker] = {now, at_zero, known == voices_.end() ? at_zero : known->second.last};
}

std::vector<WallMillis> TimeControl::Shown(const MetadataImage& committed, bool is_noted) {
  const MonoTime now = clock_.Now();
  std::erase_if(voices_, [&](const auto& voice) {
    return now - voice.second.heard > kMemory || committed.FindBroker(voice.first) == nullptr;
  });
  const size_t brokers = committed.brokers().size();
  const bool most = 2 * voices_.size() > brokers;
  // Without anything to compare it with a single clock says nothing.
  if (!most && (!is_noted || now - began_ < kPatience)) return {};
  // Nobody who was heard knows the time. One of the others may.
  if (!clock_.Read() && voices_.size() < brokers && now - began_ < kPatienceForAll) return {};
  Times shown;
  shown.reserve(voices_.size());
  for (const auto& [id, voice] : voices_) {
    // What was long on its way shows less than the clock does.
    const bool was_late = voice.before > voice.last && voice.before - voice.last < kFollowed;
    const Micros at_zero = was_late ? voice.before : voice.last;
    shown.push_back(std::chrono::floor<Millis>(at_zero + now.since_zero()).count());
  }
  std::sort(shown.begin(), shown.end());
  return shown;
}

void TimeControl::Follow(const ClusterClock::Reading& running, WallMillis time) {
  const Micros since = clock_.Now() - std::exchange(followed_, clock_.Now());
  const int64_t step = time - running.time;
  if (std::abs(step) <= kNoise) return;
  // Not at once: what is to live for a minute does so.
  const int64_t most = std::chrono::floor<Millis>(since / 10).count();
  clock_.Learn({running.era, running.time + std::min(step, most)}, Micros(0));
}

std::optional<ClusterEra> TimeControl::Judge(const MetadataImage& committed, Millis interval) {
  ClusterEra era = ClusterEraOf(committed);
  if (clock_.era() != era.number) return std::nullopt;  // it is about to follow
  const Times shown = Shown(committed, /*is_noted=*/era.time != 0);
  if (shown.empty()) return std::nullopt;
  // Right after a jump, too: where the time went on from a clock that is minutes from it, all would
  // age by these.
  clock_.GoOn();
  const std::optional<ClusterClock::Reading> running = clock_.Read();
  const WallMillis from = running ? running->time : era.time;
  Times right = shown;
  if (running || era.time != 0) {
    const Millis unnoted = running ? Millis(0) : kNoted;  // it may have run on for that long
    right = Within(shown, from - kFollowed.count(), from + (kFollowed + unnoted).count());
  }
  if (!running && IsTimeStopped(committed)) right.clear();
  const WallMillis middle = MiddleOf(shown, from);
  // Clocks that are far from each other too do not outvote the running time.
  const int64_t spread = std::max<int64_t>(kFollowed.count(), std::abs(middle - from) / 10);
  const size_t rivals = Within(shown, middle - spread, middle + spread).size();
  const bool agrees = !running || 2 * right.size() >= shown.size() ||
                      std::ranges::binary_search(right, middle) || rivals <= right.size();
  if (right.empty() || !agrees) {
    const bool most = 2 * shown.size() > committed.brokers().size();
    const std::optional<WallMillis> to = NextTime(shown, from, running.has_value(), most);
    if (!to) return std::nullopt;
    if (MUTANT("forget-jumps")) {
      clock_.Learn({era.number, *to}, Micros(0));
      return std::nullopt;
    }
    ++era.number;
    era.time = *to;
    era.jumps.Jump(from, *to);
    return era;
  }
  if (running) {
    Follow(*running, MiddleOf(right, from));
  } else {
    followed_ = clock_.Now();
    clock_.Learn({era.number, MiddleOf(right, from)}, Micros(0));
  }
  const WallMillis now = clock_.WallNow();
  if (era.time != 0 && now - era.time < interval.count()) return std::nullopt;
  era.time = now;
  return era;
}

}  // namespace quorate
