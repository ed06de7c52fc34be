#include "broker/replica/leader/handover.h"

#include <utility>

namespace quorate {
namespace {

// Two rounds of preferred elections by default. They may be turned off, or be rare.
constexpr Micros kPredictionTimeout = Millis(10'000);

}  // namespace

void Handover::OnLeadership(Offset log_end) {
  acknowledged_ = std::min(acknowledged_, log_end);
  if (needed_) needed_ = std::min(*needed_, log_end);
}

void Handover::Begin(Task on_ready) {
  needed_ = needed();
  on_ready_ = std::move(on_ready);
}

void Handover::Cancel() {
  needed_.reset();
  on_ready_ = nullptr;
}

Task Handover::TakeWaiter() { return std::exchange(on_ready_, nullptr); }

void Handover::NoteSuccessors(NodeId self, const PartitionState& state) {
  successors_.clear();
  if (Contains(state.move.removing, self)) {
    successors_ = state.move.adding;
  } else if (state.move.empty() && state.replicas.front() != self) {
    successors_ = {state.replicas.front()};
  }
  predicted_since_.reset();
}

bool Handover::IsPredicted(const LeaderState& leader, MonoTime now) {
  const auto is_in_sync = [&leader](NodeId id) { return leader.InMaximalIsr(id); };
  if (successors_.empty() || !std::ranges::all_of(successors_, is_in_sync)) return false;
  if (!predicted_since_) predicted_since_ = now;
  return now < *predicted_since_ + kPredictionTimeout;
}

}  // namespace quorate
