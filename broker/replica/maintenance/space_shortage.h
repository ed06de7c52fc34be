// broker/replica/maintenance/space_shortage.h
//
// SpaceShortage handles a replica whose log has no space to grow. The replica asks the controller
// to remove it from the in-sync replicas, by which it also gives up leadership, and checks from
// time to time whether there is space again. Outside of the ISR it does not count as caught up
// until then (FollowerProgress), so no append waits for it (scenario H7).
//
//   Begin -> in sync: asks -> refused (too few others): goes on as before, and asks again later
//                          -> left
//
// Thread-compatible: owned by a LogMaintenance.
#pragma once

#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "broker/replica/leader/isr_updater.h"
#include "broker/replica/partition/partition_env.h"
#include "broker/replica/timer.h"
#include "metadata/metadata_image.h"

namespace quorate {

class SpaceShortage {
 public:
  class Owner {
   public:
    virtual const PartitionState& metadata() const = 0;
    // True if the other in-sync replicas have every record that this one acknowledged.
    virtual bool MayLeaveIsr() const = 0;
    // Tries to get space for the log.
    virtual bool FindsSpace() = 0;
    // There is space again, or it is time to ask the leader which records may be deleted.
    virtual void OnSpaceChecked() = 0;

   protected:
    ~Owner() = default;
  };

  // `owner` outlives this.
  SpaceShortage(PartitionEnv* env, const TopicPartition& partition, Owner* owner)
      : env_(env), partition_(partition), owner_(owner), timer_(env->loop) {}

  // A write failed for lack of space.
  void Begin(const absl::Status& why = absl::OkStatus());
  // The owner has found space after FindsSpace had returned.
  void End();

  bool lasts() const { return lasts_; }
  // True while the controller's decision is not in the image yet: an append that is acknowledged in
  // this time could be lost.
  bool is_leaving() const { return asking_ || owner_->metadata().partition_epoch < left_at_; }
  bool in_isr() const { return Contains(owner_->metadata().isr, env_->broker); }

 private:
  void Look();
  void LookAfter(Micros delay);
  void MaybeAsk();
  void OnAnswer(const IsrOutcome& outcome);

  PartitionEnv* const env_;
  const TopicPartition partition_;
  Owner* const owner_;
  bool lasts_ = false;
  bool lacks_descriptors_ = false;  // rather than space
  bool asking_ = false;
  PartitionEpoch left_at_ = kNoPartitionEpoch;  // by the controller's answer
  MonoTime no_question_before_;                 // after a refusal
  MonoTime next_look_;                          // for space
  Timer timer_;
  Guard guard_;
};

}  // namespace quorate
