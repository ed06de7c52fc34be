#include "broker/replica/leader/isr_proposals.h"

#include <algorithm>
#include <utility>

#include "base/backoff.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"

namespace quorate {
namespace {

constexpr Backoff kProposalBackoff{Millis(50), Millis(1000)};

}  // namespace

void IsrProposals::BeginEpoch() {
  failures_ = 0;
  submitted_.reset();
}

void IsrProposals::EndRole() {
  lag_timer_.Cancel();
  retry_timer_.Cancel();
}

void IsrProposals::MaybePropose() {
  if (!leads()) return;
  auto proposal = leader().MaybePropose(owner_->log_end(), env_->loop->Now(), env_->brokers);
  if (proposal.has_value()) Submit(*proposal);
}

void IsrProposals::MaybeProposeWhenReady() {
  if (leader().pending().has_value() || std::exchange(is_postponed_, true)) return;
  env_->isr_updater->WhenReady(guard_.Wrap([this] {
    is_postponed_ = false;
    MaybePropose();
    if (!is_busy()) owner_->OnProposalsEnded();
  }));
}

void IsrProposals::Submit(const IsrProposal& proposal) {
  env_->loop->AssertOnLoop();
  // Only for what is pending does the high watermark wait.
  QCHECK(leader().pending().has_value());
  QCHECK_EQ(leader().pending()->partition_epoch, proposal.partition_epoch);
  if (submitted_ == proposal.partition_epoch) return;
  submitted_ = proposal.partition_epoch;
  env_->isr_updater->Submit(proposal, guard_.Wrap([this, proposal](const IsrOutcome& outcome) {
    // Another role, or one in another epoch, asked for something else.
    if (!leads()) return;
    if (leader().leader_epoch() != proposal.leader_epoch) return;
    if (submitted_ == proposal.partition_epoch) submitted_.reset();
    owner_->OnProposalsEnded();
    OnOutcome(proposal, outcome);
  }));
}

void IsrProposals::OnOutcome(const IsrProposal& proposal, const IsrOutcome& told) {
  FAILPOINT("broker.isr_answer");
  const size_t before = leader().isr().size();
  IsrOutcome outcome = told;
  if (BUGGIFY("broker.lose_isr_answer", 0.1)) {
    outcome.status = absl::UnavailableError("the answer was lost");
  }
  switch (leader().OnOutcome(proposal, outcome, env_->loop->Now())) {
    case ProposalFate::kCommitted:
      failures_ = 0;
      CountChange(before);
      owner_->OnIsrChanged();
      return;
    case ProposalFate::kRefused:
      env_->failed_isr_updates += !outcome.status.ok();
      RetryLater(kProposalBackoff.max);
      return;
    case ProposalFate::kUnknown:
      ++env_->failed_isr_updates;
      RetryLater(kProposalBackoff.After(++failures_));
      return;
  }
}

void IsrProposals::CountChange(size_t before) {
  env_->isr_shrinks += leader().isr().size() < before;
  env_->isr_expands += leader().isr().size() > before;
}

void IsrProposals::RetryLater(Micros delay) {
  if (retry_timer_.is_set()) return;
  retry_timer_.RunAfter(delay, [this] {
    if (!leads()) return;
    if (leader().pending().has_value()) {
      Submit(*leader().pending());
    } else {
      MaybePropose();
      ArmLagTimer();
    }
  });
}

void IsrProposals::ArmLagTimer() {
  if (lag_timer_.is_set() || !leads() || leader().pending().has_value()) {
    return;
  }
  if (retry_timer_.is_set()) return;
  const MonoTime now = env_->loop->Now();
  const std::optional<MonoTime> due = leader().NextLagCheck(owner_->log_end(), now);
  if (!due.has_value()) return;
  Micros delay = std::max(*due - now, Micros(0));
  if (BUGGIFY("broker.check_lag_early", 0.05)) delay = Millis(1);
  lag_timer_.RunAfter(delay, [this] {
    owner_->AdvanceHighWatermark();
    MaybePropose();
    ArmLagTimer();
  });
}

}  // namespace quorate
