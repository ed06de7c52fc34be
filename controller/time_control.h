// controller/time_control.h
//
// TimeControl computes the cluster's time while its controller is active, from the clocks of the
// brokers' machines:
//
//   Heartbeat (the machine's time, the cluster's as that broker reckons it) --Hear--> voices
//   Judge: the node's clock gets the time; what the metadata log has to say is returned
//
// The time continues from term to term, as brokers report it to a new controller. If at least half
// of the clocks agree with it, or the median clock does, the time follows these clocks, and ignores
// the others. So it does if no more clocks agree with the median clock than with the time.
// Otherwise most clocks were wrong before or are wrong now: the time then jumps to the median clock
// (base/time_jumps.h). After a stop of the whole cluster no node knows the time, which then
// continues from the last note in the log.
//
// A jump counts once it is committed, so no age is ever computed with the new time but without the
// jump.
//
// Thread-compatible: owned by the controller loop.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/clock.h"
#include "base/cluster_clock.h"
#include "base/ids.h"
#include "metadata/metadata_image.h"

namespace quorate {

namespace pb {
class HeartbeatRequest;
}

class TimeControl {
 public:
  // The time follows a clock that differs by no more than this, and if necessary runs a tenth
  // faster for it.
  static constexpr Millis kFollowed = std::chrono::minutes(1);
  // How often the log notes the time. A stop of the whole cluster that is shorter than this counts
  // as time.
  static constexpr Millis kNoted = std::chrono::minutes(10);
  // How long a new controller waits for the clocks of most registered brokers; without a limit if
  // the log never noted a time, as while most brokers run an older version.
  static constexpr Micros kPatience = std::chrono::seconds(10);
  // How long it waits for messages of all of them if none has reported the cluster's time.
  static constexpr Micros kPatienceForAll = std::chrono::seconds(2);
  // How long after its last message a broker's clock is forgotten.
  static constexpr Micros kMemory = std::chrono::minutes(1);

  // `clock`, the node's, outlives this.
  explicit TimeControl(ClusterClock* clock) : clock_(*clock) {}

  // This controller becomes active.
  void Begin();
  void Hear(NodeId broker, const pb::HeartbeatRequest& told);

  // Sets the node's clock, if the time is known. Returns the next entry to commit, most often none.
  // It returns the same entry again until it is committed. `interval`: how often the log notes the
  // time.
  std::optional<ClusterEra> Judge(const MetadataImage& committed, Millis interval = kNoted);

  Micros active_for() const { return clock_.Now() - began_; }

 private:
  struct Voice {
    MonoTime heard;
    // The time of its clock at this machine's MonoTime(0), by its last message and by the one
    // before.
    Micros last{0};
    Micros before{0};
  };

  // The times that the machines' clocks show now, ascending; empty if too few have sent messages.
  // `is_noted`: the log has a time.
  std::vector<WallMillis> Shown(const MetadataImage& committed, bool is_noted);
  // Sets the time to `time`. `running`: the cluster's time so far, if it was known.
  void Follow(const ClusterClock::Reading& running, WallMillis time);

  ClusterClock& clock_;
  MonoTime began_;
  MonoTime followed_;  // when the clock was last set
  std::map<NodeId, Voice> voices_;
};

}  // namespace quorate
