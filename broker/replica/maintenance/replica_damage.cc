#include "broker/replica/maintenance/replica_damage.h"

#include <glog/logging.h>

#include <optional>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/status_macros.h"
#include "proto/kafka/status_to_error.h"
#include "storage/damage.h"
#include "storage/records/record_batch.h"
#include "storage/records/record_frames.h"

namespace quorate {
namespace {

constexpr Micros kLookPause = std::chrono::seconds(3);
constexpr Micros kAskRepeat = std::chrono::seconds(5);

// Looks at the one batch of `read` as a reader does; `epoch` by the log's table, if it is known.
absl::Status Verify(const LogReadResult& read, std::optional<LeaderEpoch> epoch,
                    const std::string& name) {
  const absl::StatusOr<std::string> bytes = read.ToBytes();
  if (absl::IsResourceExhausted(bytes.status())) return absl::OkStatus();
  if (!bytes.ok()) return bytes.status();  // a bad sector, or a file that is too short
  if (bytes->empty()) return absl::OkStatus();
  const auto batch = RecordBatchView::Parse(*bytes);
  if (!batch.ok()) return batch.status();
  Q_RETURN_IF_ERROR(CheckStoredBatch(*batch, read.first_offset, epoch));
  // Sound, but stored before leaders read what they acknowledge. No other replica has it better.
  RecordFrames frames(*batch);
  while (frames.Next()) continue;
  if (!frames.status().ok()) {
    LOG(ERROR) << name << ": records are unreadable from offset " << batch->base_offset() << " on ("
               << frames.status() << "); consumers can resume at offset " << batch->next_offset();
  }
  return absl::OkStatus();
}

}  // namespace

void ReplicaDamage::Look(const Log& log, Offset offset, const absl::Status& status) {
  env_->loop->AssertOnLoop();
  QCHECK(owner_->leads());
  if (looking_ || found_ || env_->loop->Now() < no_look_before_) return;
  looking_ = true;
  no_look_before_ = env_->loop->Now() + kLookPause;
  const LeaderEpoch leads = owner_->state().leader_epoch;
  if (IsDamage(status)) {
    // Later: whoever reads is in the middle of it.
    env_->loop->Post(
        guard_.Wrap([this, status, offset, leads] { OnVerdict(status, offset, leads); }));
    return;
  }
  auto read = log.Read(offset, log.end_offset(), 1, /*at_least_one=*/true);
  if (!read.ok()) {
    looking_ = false;
    return;
  }
  env_->pool->RunThen(
      env_->loop,
      [read = *read, epoch = log.EpochAt(read->first_offset), name = name_] {
        return Verify(read, epoch, name);
      },
      guard_.Wrap([this, offset, leads](const absl::Status& verdict) {
        if (!verdict.ok()) {
          LOG(ERROR) << name_ << ": corrupt at offset " << offset << ": " << verdict;
        }
        OnVerdict(verdict, offset, leads);
      }));
}

void ReplicaDamage::OnVerdict(const absl::Status& verdict, Offset offset, LeaderEpoch epoch) {
  QCHECK(looking_);
  looking_ = false;
  if (verdict.ok() || found_ || !env_->alive) return;
  if (!owner_->leads() || owner_->state().leader_epoch != epoch) return;
  found_ = true;
  why_ = verdict;
  found_at_ = offset;
  GiveUpPlace();
}

void ReplicaDamage::GiveUpPlace(const Uuid& noted_by) {
  if (std::exchange(asking_, true)) return;
  IsrProposal proposal = ProposalFor(partition_, owner_->state());
  proposal.damaged = found_;
  proposal.noted_by = noted_by;
  proposal.unreadable = owner_->is_offline() && !env_->bugs.lead_without_log;
  env_->isr_updater->Submit(std::move(proposal), guard_.Wrap([this](const IsrOutcome& outcome) {
    OnAnswer(outcome.status);
  }));
}

void ReplicaDamage::OnAnswer(const absl::Status& answer) {
  if (!env_->alive) return;
  if (owner_->leads() &&
      kafka::ErrorFor(answer) == kafka::KafkaError::kEligibleLeadersNotAvailable) {
    // The rest of the log is better than nothing. The next readers that fail ask again.
    asking_ = found_ = false;
    return;
  }
  // Whatever the answer, the image tells; if it does not, the question is asked again.
  env_->loop->RunAfter(kAskRepeat, guard_.Wrap([this] {
    if (!env_->alive || (!found_ && !owner_->is_offline())) return;
    asking_ = false;
    owner_->OnStateWhileDamaged();
  }));
}

}  // namespace quorate
