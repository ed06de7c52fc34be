#include "broker/replica/maintenance/space_shortage.h"

#include <algorithm>
#include <chrono>

#include "base/check.h"
#include "base/error_reason.h"
#include "base/event_loop.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr Micros kSpaceCheckInterval = std::chrono::seconds(1);
// Until the others have all, or the image has come that the controller knows.
constexpr Micros kAskPause = std::chrono::milliseconds(50);
// The image may show only later that it is in sync.
constexpr Micros kStatePause = std::chrono::milliseconds(200);
constexpr Micros kRefusedPause = std::chrono::seconds(2);

}  // namespace

void SpaceShortage::Begin(const absl::Status& why) {
  env_->loop->AssertOnLoop();
  lacks_descriptors_ = HasReason(why, ErrorReason::kNoFileDescriptors);
  if (std::exchange(lasts_, true)) return;
  next_look_ = env_->loop->Now() + kSpaceCheckInterval;
  LookAfter(Micros(0));  // whoever calls is in the middle of a write
}

void SpaceShortage::End() {
  if (!std::exchange(lasts_, false)) return;
  timer_.Cancel();
  owner_->OnSpaceChecked();
}

void SpaceShortage::LookAfter(Micros delay) {
  timer_.RunAfter(delay, [this] { Look(); });
}

void SpaceShortage::Look() {
  const MonoTime now = env_->loop->Now();
  if (now >= next_look_) {
    next_look_ = now + kSpaceCheckInterval;
    lasts_ = !owner_->FindsSpace();
    owner_->OnSpaceChecked();
    if (!lasts_) return;
  }
  MaybeAsk();
  const bool to_ask = in_isr() && !asking_ && now >= no_question_before_;
  LookAfter(to_ask ? kAskPause : std::min<Micros>(next_look_ - now, kStatePause));
}

void SpaceShortage::MaybeAsk() {
  if (is_leaving() || !in_isr() || owner_->metadata().isr.size() == 1 ||
      env_->loop->Now() < no_question_before_)
    return;
  if (!owner_->MayLeaveIsr()) return;
  asking_ = true;
  IsrProposal proposal = ProposalFor(partition_, owner_->metadata());
  proposal.disk_full = true;
  proposal.lacks_descriptors = lacks_descriptors_;
  env_->isr_updater->Submit(std::move(proposal),
                            guard_.Wrap([this](const IsrOutcome& outcome) { OnAnswer(outcome); }));
}

void SpaceShortage::OnAnswer(const IsrOutcome& outcome) {
  QCHECK(asking_);
  asking_ = false;
  const KafkaError error = kafka::ErrorFor(outcome.status);
  if (outcome.status.ok()) {
    left_at_ = outcome.partition_epoch;
  } else if (error == KafkaError::kNotController || error == KafkaError::kRequestTimedOut ||
             !kafka::CarriedError(outcome.status)) {
    // The full disk may have made this node's controller resign, and the next one is ready soon.
    no_question_before_ = env_->loop->Now() + kStatePause;
  } else if (error != KafkaError::kInvalidUpdateVersion &&
             error != KafkaError::kFencedLeaderEpoch) {
    // Too few others, or a controller that does not know the question.
    no_question_before_ = env_->loop->Now() + kRefusedPause;
  }
  if (lasts_) LookAfter(kAskPause);
}

}  // namespace quorate
