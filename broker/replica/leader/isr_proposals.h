// broker/replica/leader/isr_proposals.h
//
// IsrProposals sends a leader's changes of its in-sync replicas to the controller: it finds out
// when the next change is due, sends it, and repeats it until its outcome is certain.
//
//   LeaderState::MaybePropose -> IsrUpdater -> LeaderState::OnOutcome -> Owner::OnIsrChanged
//
// Thread-compatible: owned by a Partition, whether it leads or not.
// Source: KIP-497.
#pragma once

#include <optional>

#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "broker/replica/leader/isr_updater.h"
#include "broker/replica/partition/partition_env.h"
#include "broker/replica/partition/replica_state.h"
#include "broker/replica/timer.h"

namespace quorate {

class IsrProposals {
 public:
  class Owner {
   public:
    virtual Offset log_end() const = 0;
    // Time has passed, so the high watermark may now advance without a lagging replica.
    virtual void AdvanceHighWatermark() = 0;
    // The committed in-sync replicas changed.
    virtual void OnIsrChanged() = 0;
    // is_busy may have turned false, within one leader epoch.
    virtual void OnProposalsEnded() {}

   protected:
    ~Owner() = default;
  };

  // `current` and `owner` outlive this.
  IsrProposals(PartitionEnv* env, ReplicaState& current, Owner* owner)
      : env_(env),
        current_(current),
        owner_(owner),
        lag_timer_(env->loop),
        retry_timer_(env->loop) {}

  // The partition leads in a new epoch: earlier proposals no longer matter.
  void BeginEpoch();
  // Sends the change that is due, if one is and none is pending.
  void MaybePropose();
  // The same, once it need not queue. Followers that start together then join in one change.
  void MaybeProposeWhenReady();
  // Sets the timer for the moment at which the next replica will have lagged for too long.
  void ArmLagTimer();
  // Counts a change of the in-sync replicas, of which there were `before`.
  void CountChange(size_t before);
  // The partition no longer leads.
  void EndRole();
  // Whether a proposal waits for its turn or for its outcome.
  bool is_busy() const { return is_postponed_ || submitted_.has_value(); }

 private:
  bool leads() const { return current_.Is<replica::Leading>(); }
  LeaderState& leader() { return current_.As<replica::Leading>().progress; }
  void Submit(const IsrProposal& proposal);
  void OnOutcome(const IsrProposal& proposal, const IsrOutcome& told);
  void RetryLater(Micros delay);

  PartitionEnv* const env_;
  ReplicaState& current_;
  Owner* const owner_;
  Timer lag_timer_;
  Timer retry_timer_;
  int64_t failures_ = 0;  // in a row
  // Partition epoch of the proposal whose outcome is not known yet. It must not be sent twice: if
  // the controller refused one copy and carried out the other, the committed ISR would have a
  // member for which this leader does not wait.
  std::optional<PartitionEpoch> submitted_;
  bool is_postponed_ = false;
  Guard guard_;
};

}  // namespace quorate
