#include "broker/replica/partition/replica_place.h"

#include <utility>

#include "base/event_loop.h"
#include "broker/replica/log_dirs/log_manager.h"

namespace quorate {
namespace {

constexpr Micros kProposeAgain = std::chrono::seconds(2);

}  // namespace

void ReplicaPlace::IsIn(const Uuid& directory) {
  directory_ = directory;
  next_ = Uuid();
  gone_ = false;
  OnState();
}

void ReplicaPlace::MovesTo(const Uuid& directory) {
  if (gone_) return;
  next_ = directory;
  OnState();
}

void ReplicaPlace::IsGone() {
  directory_ = next_ = Uuid();
  gone_ = true;
  OnState();
}

void ReplicaPlace::OnState() {
  if (!env_->directories_known || state_.leader_epoch == kNoLeaderEpoch) return;
  if (gone_) {
    if (state_.leader == kNoNode || state_.leader == env_->broker) return;
    if (next_.is_zero()) next_ = env_->logs->directories().ReserveForNew();
    return Propose(next_, /*begins_anew=*/true);
  }
  const Uuid& wanted = next_.is_zero() ? directory_ : next_;
  if (wanted != state_.DirectoryOf(env_->broker)) Propose(wanted, /*begins_anew=*/false);
}

void ReplicaPlace::Propose(const Uuid& directory, bool begins_anew) {
  if (directory.is_zero() || std::exchange(is_proposing_, true)) return;
  IsrProposal proposal = ProposalFor(partition_, state_);
  proposal.directory = directory;
  proposal.begins_anew = begins_anew;
  env_->isr_updater->Submit(std::move(proposal), guard_.Wrap([this](const IsrOutcome&) {
    // Whatever the answer, the image tells; if it does not, this is said again.
    env_->loop->RunAfter(kProposeAgain, guard_.Wrap([this] {
      is_proposing_ = false;
      OnState();
    }));
  }));
}

}  // namespace quorate
