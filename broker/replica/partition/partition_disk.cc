// A log's change to another disk, which its DiskMover prepares. Part of Partition (partition.h).
#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/log_dirs/disk_move.h"
#include "broker/replica/partition/partition.h"

namespace quorate {

using Phase = DiskMove::Phase;

bool Partition::CanBeCopied() const {
  return (role_ == Role::kLeader || role_ == Role::kFollower) && log()->failure().ok() &&
         seat_.job() != LogSeat::Job::kSwap && !damage_.found() &&
         state_.DirectoryOf(env_->broker) == env_->logs->directories().IdOf(directory());
}

void Partition::SetDiskMove(std::shared_ptr<DiskMove> move) {
  QCHECK(disk_move_ == nullptr || disk_move_->phase != Phase::kChanging);
  disk_move_ = std::move(move);
  if (seat_.retired()) return;
  const bool is_level = disk_move_ != nullptr && disk_move_->phase == Phase::kLevel;
  place_.MovesTo(is_level ? env_->logs->directories().IdOf(disk_move_->to) : Uuid());
}

void Partition::NoteRewritten(Offset offset) {
  if (disk_move_ == nullptr || MUTANT("copy-ignores-cuts")) return;
  disk_move_->changed_from = std::min(disk_move_->changed_from, offset);
}

bool Partition::MaybeChangeDisk() {
  if (disk_move_ == nullptr || disk_move_->phase != Phase::kLevel ||
      state_.DirectoryOf(env_->broker) != env_->logs->directories().IdOf(disk_move_->to) ||
      directory() != disk_move_->from) {
    return false;
  }
  // What a leader knows of its followers and producers must last as long as its epoch.
  if (role_ == Role::kLeader && taken_epoch_ == state_.leader_epoch) return false;
  if (role_ == Role::kLeader) StopLeading();
  role_ = Role::kOpening;
  disk_move_->phase = Phase::kChanging;
  env_->events->OnFollowingChanged(this);
  ChangeDisk();
  return true;
}

void Partition::ChangeDisk() {
  if (seat_.retired() || role_ != Role::kOpening) {
    return OnDiskChanged(absl::AbortedError("the replica was closed"));
  }
  if (seat_.is_writing()) return seat_.WhenWritten([this] { ChangeDisk(); });
  if (seat_.job() != LogSeat::Job::kNone) {
    // Not within the end of the flush, which still needs the log.
    return seat_.WhenFree([this] {
      env_->loop->Post([self = shared_from_this()] {
        if (self->env_->alive) self->ChangeDisk();
      });
    });
  }
  seat_.Move({disk_move_->to, disk_move_->copy, disk_move_->changed_from, high_watermark_},
             [this](const absl::Status& status) { OnDiskChanged(status); });
}

void Partition::OnDiskChanged(const absl::Status& status) {
  const std::shared_ptr<DiskMove> move = std::exchange(disk_move_, nullptr);
  move->phase = Phase::kEnded;
  move->outcome = status;
  if (status.ok()) ++env_->disk_changes;
  env_->loop->Post(std::exchange(move->on_end, nullptr));
  if (seat_.retired()) return;
  place_.IsIn(env_->logs->directories().IdOf(directory()));
  if (log() != nullptr) return;
  role_ = Role::kOpening;  // even if the directory that it has left has failed meanwhile
  if (directory() == move->to || !env_->logs->directories().ByPath(move->to)->hangs())
    return StartOpen();
  // The target may get a complete copy, which a start would prefer while the metadata names it.
  place_.AwaitConfirmation();
  MaybeReopenOnOldDisk();
}

void Partition::MaybeReopenOnOldDisk() {
  if (place_.TakeConfirmation() && role_ == Role::kOpening) StartOpen();
}

}  // namespace quorate
