// broker/replica/maintenance/replica_damage.h
//
// ReplicaDamage handles damage in one replica's log. It has corrupt batches repaired. If that is
// impossible, a leader whose readers are blocked asks the controller to remove it from the in-sync
// and the eligible replicas. The controller does so if another one of these can lead; until then a
// damaged leader continues to lead (scenario G21), unless it serves nothing at all.
//
//   Repair -> fails -> OnReaderBlocked -> found -> GiveUpPlace -> image: not counted on
//
// Thread-compatible: owned by a Partition, which sets the log aside in the end.
#pragma once

#include <optional>
#include <span>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "broker/replica/partition/partition_env.h"
#include "metadata/metadata_image.h"
#include "storage/log_types.h"
#include "storage/verify_job.h"

namespace quorate {

class ReplicaDamage {
 public:
  class Owner {
   public:
    virtual const PartitionState& metadata() const = 0;
    virtual bool leads() const = 0;
    virtual bool is_offline() const = 0;
    // The log is still damaged, and the image has not changed: it is time to ask again.
    virtual void OnStateWhileDamaged() = 0;

   protected:
    ~Owner() = default;
  };

  // `owner` outlives this.
  ReplicaDamage(PartitionEnv* env, const TopicPartition& partition, Owner* owner)
      : env_(env), partition_(partition), owner_(owner) {}

  bool leads() const { return owner_->leads(); }
  bool found() const { return found_; }
  // The damage that was found while this replica led.
  const absl::Status& why() const { return why_; }
  // Sets whether damage was found: when the log could not be opened or cut, `found` says whether
  // damage was the reason; false when the replica has left ISR and ELR, and is copied anew.
  void Set(bool found) { found_ = found; }
  // The damaged log is quarantined, and an empty one takes its place.
  void OnLogReplaced() {
    found_ = false;
    was_replaced_ = true;
    OnMended();
  }
  // If other damage is left, readers find it again.
  void OnMended() {
    found_at_ = kNoOffset;
    unrepairable_until_.reset();
  }
  // why(), if that damage is still in a log that begins at `start`; else OK.
  absl::Status KnownFrom(Offset start) const {
    return found_at_ >= start ? why_ : absl::OkStatus();
  }
  bool was_replaced() const { return was_replaced_; }

  // The log, which begins at `start`, has opened with these ranges.
  void OnOpened(std::span<const CorruptRange> corrupt, Offset start);
  // Starts the repair of `bad`, unless one has just failed there.
  void Repair(const BadBatch& bad);
  // A reader cannot get past `bad`. If its repair has failed, a leader resigns. (A follower that
  // left the ISR could come back by its earlier fetches.)
  void OnReaderBlocked(const BadBatch& bad);
  // A reader at `offset` needs a corrupt transaction index, which has no repair.
  void OnCorruptIndex(Offset offset, const absl::Status& why);

  // Asks the controller, unless it was already asked in the present state. The answer comes with
  // the image. `noted_by`: as in IsrProposal.
  void GiveUpPlace(const Uuid& noted_by = {});
  // The state has changed, so GiveUpPlace may ask again.
  void AskAnew() { asking_ = false; }

 private:
  bool IsUnrepairable(Offset offset) const;
  void NoteUnrepairable(Offset offset, const absl::Status& why);
  // Asks at most once for each failed repair.
  void MaybeResign();
  void OnAnswer(const absl::Status& answer);

  PartitionEnv* const env_;
  const TopicPartition partition_;
  Owner* const owner_;
  bool found_ = false;
  bool was_replaced_ = false;
  absl::Status why_;
  Offset found_at_ = kNoOffset;  // of why_
  bool asking_ = false;
  bool may_resign_ = false;
  std::optional<MonoTime> unrepairable_until_;  // then found_at_ gets another repair
  Guard guard_;
};

}  // namespace quorate
