// broker/replica/leader/handover.h
//
// Handover prepares a leader for a planned change of its leadership, so that no record that it has
// acknowledged alone (acks=1) is lost. From Begin on, such appends wait for the ISR. The handover
// is ready once the ISR also has the earlier ones.
//
// Pure.
#pragma once

#include <algorithm>
#include <optional>

#include "base/clock.h"
#include "base/ids.h"
#include "base/task.h"
#include "broker/replica/leader/leader_state.h"
#include "metadata/metadata_image.h"

namespace quorate {

// Of one replica. It outlasts leader epochs, as the records do.
class Handover {
 public:
  // After this time, followers that still lack records leave the ISR, if another one has them all.
  static constexpr Micros kFollowerTimeout = Millis(4000);

  // The records below `end` may be acknowledged without the followers.
  void NoteAcknowledged(Offset end) { acknowledged_ = std::max(acknowledged_, end); }
  // A leadership begins with this log end, which may be lower after a truncation.
  void OnLeadership(Offset log_end);

  // TakeWaiter returns `on_ready`. A second call replaces the first one's task.
  void Begin(Task on_ready);
  void Cancel();
  bool has_begun() const { return needed_.has_value(); }
  bool is_awaited() const { return on_ready_ != nullptr; }
  Task TakeWaiter();
  // The exclusive end of the records that the next leader must have.
  Offset needed() const { return needed_.value_or(acknowledged_); }

  // A controller of version 0.2.0 announces no handovers, so the leader predicts them: for a while
  // after its preferred replica, or all new replicas of a reassignment, are in sync.
  void NoteSuccessors(NodeId self, const PartitionState& state);
  bool IsPredicted(const LeaderState& leader, MonoTime now);

 private:
  Offset acknowledged_{0};
  std::optional<Offset> needed_;  // acknowledged_ at Begin
  Task on_ready_;
  ReplicaList successors_;
  std::optional<MonoTime> predicted_since_;
};

}  // namespace quorate
