// Damaged logs: repaired, given up, fetched anew. Part of Partition (partition.h).
#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "broker/replica/log_dirs/quarantine_rules.h"
#include "broker/replica/partition/partition.h"
#include "metadata/partition_recovery.h"
#include "storage/damage.h"
#include "storage/log/log_scrubber.h"
#include "storage/log_producers.h"

namespace quorate {

// --- Mended ---

void Partition::Mend(const ScrubPlace& place, std::string batches, LogSeat::CutDone done) {
  seat_.WhenWritten([this, place, batches = std::move(batches), done = std::move(done)]() mutable {
    if (log() == nullptr || seat_.retired())
      return done(absl::AbortedError("the replica is closed"));
    seat_.Write(LogScrubber::Mend(seat_.log()->state(), place, std::move(batches)),
                [this, done = std::move(done)](
                    const absl::StatusOr<std::shared_ptr<File>>& to_sync) mutable {
                  NoteRewritten(Offset(0));
                  if (to_sync.ok()) OnMended(*to_sync);
                  done(to_sync.status());
                });
  });
}

void Partition::OnMended(const std::shared_ptr<File>& to_sync) {
  damage_.OnMended();
  reads_.OnRepaired();
  if (to_sync == nullptr) return seat_.Flush();
  seat_.directory()->pool()->Run([to_sync] {
    const absl::Status synced = to_sync->Sync();
    if (!synced.ok()) LOG(ERROR) << "cannot sync the repaired batches: " << synced;
  });
}

// --- Given up ---

bool Partition::IsCountedOn() const { return Contains(IntactCandidates(state_), env_->broker); }

absl::Status Partition::unreadable_why() const {
  if (leads()) return damage_.KnownFrom(log()->log_start_offset());
  const bool is_own =
      is_unreadable() && !place_.gone() && !env_->logs->directories().HasFailed(directory());
  return is_own ? offline_why_ : absl::OkStatus();
}

void Partition::OnStateWhileDamaged() {
  if (seat_.retired()) return;
  const auto self = shared_from_this();  // a callback may drop this partition
  damage_.AskAnew();
  if (role_ == Role::kOffline) {
    // Without a leader, an unclean election must not pick this replica either.
    const bool may_be_elected = IsCountedOn() || state_.leader == kNoNode;
    if (may_be_elected && (damage_.found() || !unreadable_why().ok())) {
      const bool is_untouched = found_at_start_ && taken_epoch_ == kNoLeaderEpoch;
      const LogDirectory* const disk = is_untouched ? seat_.directory() : nullptr;
      return damage_.GiveUpPlace(disk != nullptr ? disk->noted_by() : Uuid());
    }
    return MaybeFetchAnew();
  }
  if (state_.leader == env_->broker) return damage_.GiveUpPlace();
  // Somebody else leads. If that is not for the damage, this replica is in sync as a follower, and
  // may not leave without a word from its leader: the damage will be found again if it leads.
  damage_.Set(!IsCountedOn());
  if (damage_.found()) GoOffline(damage_.why());
  MaybeFetchAnew();
}

// --- Fetched anew ---

void Partition::QuarantineWholeLog(const absl::Status& why) {
  damage_.Set(true);
  GoOffline(absl::AbortedError(std::string(why.message()) + "; the whole log is quarantined"));
  OnStateWhileDamaged();
}

void Partition::MaybeFetchAnew() {
  // The image knows of this process' registration, which an unclean stop takes out of both; no
  // answer to an earlier one's fetches can bring it back (scenario B5).
  if (role_ != Role::kOffline || !damage_.found() || seat_.retired() || IsCountedOn()) return;
  // A leader that is still recovering may turn out to have a worse log.
  if (state_.leader == kNoNode || state_.leader == env_->broker || state_.leader_recovering) return;
  if (seat_.job() != LogSeat::Job::kNone) return;  // comes back here
  if (seat_.is_writing()) return seat_.WhenWritten([this] { MaybeFetchAnew(); });
  reads_.RevokeRecords();
  seat_.Drop();
  damage_.OnLogReplaced();
  role_ = Role::kOpening;
  env_->logs->remover().SetAsideDamaged(name_);
  StartOpen();
}

// --- After an unclean election ---

bool Partition::MaybeSaveOpenTransactions() {
  if (state_.leader != env_->broker || leads() || saved_in_epoch_ == state_.leader_epoch)
    return false;
  const Offset first = log()->producers().LastStableOffset(log()->end_offset());
  if (first >= log()->end_offset()) return false;
  // A leader that is not proven complete may lack a marker.
  const Offset readable = std::max(first, log()->log_start_offset());
  if (!state_.leader_recovering && !MayBeLost(*log(), readable, state_)) return false;
  role_ = Role::kOpening;
  env_->events->OnFollowingChanged(this);
  Task resume = WhileOpening([this] {
    if (log() != nullptr) TakeRole();
  });
  if (seat_.job() != LogSeat::Job::kNone) {
    seat_.WhenFlushed(Offset(0), std::move(resume));
    return true;
  }
  saved_in_epoch_ = state_.leader_epoch;
  seat_.SaveTail(readable,
                 "the leader is not proven complete, so its open transactions are in doubt",
                 [resume = std::move(resume)](const absl::Status& status) mutable {
                   if (!status.ok()) LOG(ERROR) << status.message();  // They are still in the log.
                   resume();
                 });
  return true;
}

}  // namespace quorate
