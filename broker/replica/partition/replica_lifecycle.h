// broker/replica/partition/replica_lifecycle.h
//
// ReplicaLifecycle takes one replica through its states (replica_state.h). It opens, truncates,
// moves and replaces the log, and gives the replica the role that the metadata assigns to it.
// These are the usual transitions; replica_state.h has all of them:
//
//   Opening --> Leading or Following     the log is open
//   a role --> a role                    a newer leader epoch has begun
//   ... --> PreparingToLead --> Leading  the same, if the elected replica has work to finish first
//   Following --> Truncating --> a role  the log diverges from the leader's
//   a role --> Moving --> Opening        the metadata names the directory of a caught-up copy
//   any --> Offline --> Opening          the log is unusable, and is later replaced by an empty one
//   any --> Leaving                      the replica leaves this broker
//
// Three rules cover events that overlap:
//  1. Apply stores newer metadata in every state but Leaving. A replica that is between roles does
//     not act on it yet. It finishes its work, and then takes the role of the newest metadata.
//  2. A disk move goes before a new role. If both are due, the replica moves first.
//  3. A write or flush in progress is never interrupted. The state changes at once, and a
//     truncation, a move or a departure then waits in the log's queue (LogHandle). A transition
//     cancels what the state before it has queued there, and its timer.
//
// For example, the leader of a follower may change during a disk move. While the log is still being
// copied, the follower simply follows the new leader, or leads, and the copying continues; if it
// truncates, the copy repeats that part (NoteRewritten). Once it is Moving, it fetches from no
// broker, and responses of the old leader are dropped. It completes the move, opens the log in the
// new directory, and follows the new leader, whose first response may make it truncate. If it was
// elected itself, it leads at that point instead.
//
// Thread-compatible: owned by a Partition.
#pragma once

#include <cstdint>
#include <memory>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/replica/maintenance/replica_damage.h"
#include "broker/replica/partition/log_handle.h"
#include "broker/replica/partition/replica_place.h"
#include "broker/replica/partition/replica_state.h"
#include "broker/replica/timer.h"

namespace quorate {

class Partition;
struct DiskMove;

// The state transitions of a Partition.
class ReplicaLifecycle final : private ReplicaDamage::Owner {
 public:
  // `partition` owns this object and `handle`. `found_at_start`: the broker had the replica before.
  ReplicaLifecycle(PartitionEnv* env, Partition& partition, LogHandle& handle, bool found_at_start);

  // The other parts may change the data of the current state, but make no transition.
  ReplicaState& current() { return current_; }
  const ReplicaState& current() const { return current_; }
  // The partition's newest metadata: its leader, epochs, ISR and directories.
  const PartitionState& metadata() const override { return metadata_; }
  // The leader epoch of the current or last role; kNoLeaderEpoch before the first.
  LeaderEpoch role_epoch() const { return role_epoch_; }
  // True if requests have to wait, because the replica is between roles or has never had one.
  bool awaits_role() const { return current_.is_between_roles() || role_epoch_ == kNoLeaderEpoch; }

  // Opens the log, unless it is open, in use or leaving. The replica then takes a role or goes
  // offline.
  void Open();
  // Applies the partition's metadata, unless newer metadata is already known.
  void Apply(const PartitionState& metadata);
  // Truncates the log on the pool. If that lacks space, the replica follows again after a pause,
  // and the leader repeats the divergence. REQUIRES: Following.
  void Truncate(replica::Truncating truncation);
  // Ends the role and rejects waiting requests. A replica that is Leaving stays so, but stops
  // waiting for a directory that hangs.
  void GoOffline(const absl::Status& why);
  // Ends the role and rejects waiting requests. Only destruction may follow.
  void Leave(replica::Leaving::TakeLog take_log);

  // --- Disk moves, which DiskMover prepares (disk_move.h) ---

  // True if the replica has a role, and its log is intact and where the metadata says. While it is
  // false, the copying pauses.
  bool CanBeCopied() const;
  // Call it when the copying begins or its phase changes, and with null when it is abandoned. For a
  // copy that has caught up, the replica asks the controller to record the new directory.
  // REQUIRES: no earlier move is in phase kSwitching.
  void SetDiskMove(std::shared_ptr<DiskMove> move);
  bool is_being_copied() const { return disk_move_ != nullptr; }
  // The log's bytes from `offset` on have changed, so a disk move has to copy them again.
  void NoteRewritten(Offset offset);

  // --- Corrupt and unreadable logs ---

  ReplicaDamage& damage() { return damage_; }
  const ReplicaDamage& damage() const { return damage_; }
  // True if this replica is in the ISR or the ELR, so that it may be elected.
  bool IsElectable() const;
  // True if the replica is Offline, or its last attempt to open lacked space or file descriptors.
  bool is_unreadable() const { return !UnreadableStatus().ok(); }
  // Why it is unreadable; OK if it is not, or if its whole log directory is absent or has failed.
  // For a leader, it is the corruption that its consumers have met.
  absl::Status unreadable_why() const;
  // Treats the log as corrupt, which preserves its records and needs no space.
  void QuarantineLog(const absl::Status& why);
  // Quarantines the corrupt log of an Offline replica and opens an empty one, once the replica is
  // not electable and another broker leads.
  void MaybeReplaceLog();

 private:
  // Makes every transition. It asserts what `next` needs of the log, ends the previous role, and
  // adds the replica to its leader's fetcher or removes it.
  void Become(ReplicaState::Any next);
  const Log* log() const { return handle_.log(); }
  absl::Status UnreadableStatus() const;

  void OnOpened(const absl::StatusOr<Offset>& high_watermark);
  // Takes the role of the newest metadata, or begins the work that has to precede it.
  void TakeRole();
  // Becomes PreparingToLead, and goes on once it has `access`.
  void PrepareToLead(LogHandle::Access access);
  // After an unclean election, the commit markers of open transactions may be lost, and the new
  // leader will abort them. It saves their records first. Returns true if the role has to wait.
  bool MaybeSaveOpenTransactions();
  void BecomeLeader();
  void BecomeFollower();

  void BeginTruncation();
  void OnTruncated(const absl::Status& status);

  // Becomes Moving, and returns true, if the copy has caught up and the metadata names its
  // directory. A replica that is Leading also waits for a newer leader epoch, which the controller
  // begins when a leader changes its directory. Any newer epoch will do, and a follower needs none.
  bool MaybeBeginMoving();
  // Opens the log in its new directory, or in the old one if the move has failed. A job on a target
  // that hangs could still complete the copy, so the controller must first record the old one.
  void OnMoved(const absl::Status& status);
  void MaybeReopenInOldDirectory();

  // ReplicaDamage::Owner
  bool leads() const override { return current_.Is<replica::Leading>(); }
  bool is_offline() const override { return current_.Is<replica::Offline>(); }
  void OnStateWhileDamaged() override;

  PartitionEnv* const env_;
  Partition& partition_;
  LogHandle& handle_;
  ReplicaState current_;
  PartitionState metadata_;                      // Its epochs never decrease.
  LeaderEpoch role_epoch_ = kNoLeaderEpoch;      // At most the leader epoch of `metadata_`.
  LeaderEpoch saved_in_epoch_ = kNoLeaderEpoch;  // Open transactions are saved once per epoch.
  bool found_at_start_;                          // Turns false with the first role under a leader.
  uint8_t failed_saves_ = 0;  // Consecutive truncations of this log that could not save its tail.
  // Set from the start of the copying until the move ends, which spans several states.
  std::shared_ptr<DiskMove> disk_move_;
  ReplicaDamage damage_;
  ReplicaPlace place_;
  Timer retry_;  // of the present state
};

}  // namespace quorate
