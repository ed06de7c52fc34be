// broker/replica/leader/inherited_tail.h
//
// Decides when a new leader may commit the records that it found above its high watermark. A
// reverted disk can bring back a different tail of a higher epoch, and no log would show which one
// was committed. So the tail commits only as a whole, and either with a record of the new epoch or
// after the controller has stored which epochs it skips (controller/README.md).
//
// Pure. Source: Raft dissertation, 3.6.2.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/check.h"
#include "base/ids.h"

namespace quorate {

// A default-constructed tail is empty and delays nothing.
class InheritedTail {
 public:
  InheritedTail() = default;
  // The tail ends at `end` with a record of `last_epoch`.
  InheritedTail(Offset end, LeaderEpoch last_epoch, LeaderEpoch leader_epoch)
      : end_(end), unreported_epochs_(std::max(leader_epoch.value() - last_epoch.value() - 1, 0)) {
    QCHECK_LE(last_epoch, leader_epoch);
  }

  // The whole ISR has the records below `offset`. Returns whether they may commit.
  bool OnReplicated(Offset offset) {
    if (offset < end_) return false;
    is_replicated_ = true;
    if (offset > end_) unreported_epochs_ = 0;
    return unreported_epochs_ == 0;
  }

  // The number of skipped epochs to report now; 0 if no report is due.
  int32_t epochs_to_report() const { return is_replicated_ ? unreported_epochs_ : 0; }
  void OnReported() { unreported_epochs_ = 0; }

 private:
  Offset end_{0};
  int32_t unreported_epochs_ = 0;
  bool is_replicated_ = false;
};

}  // namespace quorate
