#include "broker/replica/maintenance/replica_damage.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/maintenance/repairer.h"
#include "proto/kafka/status_to_error.h"
#include "storage/damage.h"

namespace quorate {
namespace {

constexpr Micros kRepairRepeat = std::chrono::seconds(10);
constexpr Micros kAskRepeat = std::chrono::seconds(5);

// The batch may begin below the log start offset.
Offset OffsetOfBad(const BadBatch& bad) { return std::max(bad.place.next, bad.blocks); }

}  // namespace

void ReplicaDamage::OnOpened(std::span<const CorruptRange> corrupt, Offset start) {
  const auto first =
      std::ranges::find_if(corrupt, [start](const auto& range) { return range.next > start; });
  if (first == corrupt.end()) return;
  LOG(ERROR) << first->description << "; no other replica has it, so consumers stop there";
  NoteUnrepairable(std::max(first->first, start), DamageError(first->description));
}

void ReplicaDamage::Repair(const BadBatch& bad) {
  env_->loop->AssertOnLoop();
  const Offset offset = OffsetOfBad(bad);
  if (found_ || absl::IsResourceExhausted(bad.why) || IsUnrepairable(offset)) return;
  env_->repairer->Start(partition_, bad.place, bad.why,
                        guard_.Wrap([this, offset](const absl::Status& outcome) {
                          if (!outcome.ok() && !found_) NoteUnrepairable(offset, outcome);
                        }));
}

void ReplicaDamage::OnReaderBlocked(const BadBatch& bad) {
  IsUnrepairable(OffsetOfBad(bad)) ? MaybeResign() : Repair(bad);
}

void ReplicaDamage::OnCorruptIndex(Offset offset, const absl::Status& why) {
  if (found_) return;
  if (!IsUnrepairable(found_at_)) NoteUnrepairable(offset, why);
  MaybeResign();
}

bool ReplicaDamage::IsUnrepairable(Offset offset) const {
  return offset == found_at_ && unrepairable_until_ && env_->loop->Now() < *unrepairable_until_;
}

void ReplicaDamage::NoteUnrepairable(Offset offset, const absl::Status& why) {
  why_ = why;
  found_at_ = offset;
  unrepairable_until_ = env_->loop->Now() + kRepairRepeat;
  may_resign_ = true;
}

void ReplicaDamage::MaybeResign() {
  if (!owner_->leads() || !std::exchange(may_resign_, false)) return;
  // Later: whoever reads is in the middle of it.
  env_->loop->Post(guard_.Wrap([this, epoch = owner_->metadata().leader_epoch] {
    if (found_ || !owner_->leads() || owner_->metadata().leader_epoch != epoch) return;
    found_ = true;
    GiveUpPlace();
  }));
}

void ReplicaDamage::GiveUpPlace(const Uuid& noted_by) {
  if (std::exchange(asking_, true)) return;
  IsrProposal proposal = ProposalFor(partition_, owner_->metadata());
  proposal.damaged = found_;
  proposal.noted_by = noted_by;
  proposal.unreadable = owner_->is_offline() && !MUTANT("lead-without-log");
  env_->isr_updater->Submit(std::move(proposal), guard_.Wrap([this](const IsrOutcome& outcome) {
    OnAnswer(outcome.status);
  }));
}

void ReplicaDamage::OnAnswer(const absl::Status& answer) {
  if (owner_->leads() &&
      kafka::ErrorFor(answer) == kafka::KafkaError::kEligibleLeadersNotAvailable) {
    // The rest of the log is better than nothing. The next readers that fail ask again.
    asking_ = found_ = false;
    return;
  }
  // Whatever the answer, the image tells; if it does not, the question is asked again.
  env_->loop->RunAfter(kAskRepeat, guard_.Wrap([this] {
    if (!found_ && !owner_->is_offline()) return;
    asking_ = false;
    owner_->OnStateWhileDamaged();
  }));
}

}  // namespace quorate
