#include "broker/replica/partition/replica_state.h"

#include <type_traits>
#include <utility>

namespace quorate {
namespace {

using replica::Following;
using replica::Leading;
using replica::Leaving;
using replica::Moving;
using replica::Offline;
using replica::Opening;
using replica::PreparingToLead;
using replica::Truncating;

// Returns kNoLeaderEpoch for a state that is no role.
LeaderEpoch EpochOfRole(const ReplicaState::Any& state) {
  if (const auto* leading = std::get_if<Leading>(&state)) return leading->progress.leader_epoch();
  const auto* following = std::get_if<Following>(&state);
  return following == nullptr ? kNoLeaderEpoch : following->leader_epoch;
}

}  // namespace

void ReplicaState::TransitionTo(Any next) {
  QCHECK(!Is<Leaving>());
  if (std::holds_alternative<Opening>(next)) QCHECK((Is<Opening, Moving, Offline>()));
  if (std::holds_alternative<PreparingToLead>(next)) QCHECK((!Is<Leading, Moving, Offline>()));
  if (std::holds_alternative<Truncating>(next)) QCHECK(Is<Following>());
  if (const auto* offline = std::get_if<Offline>(&next)) {
    QCHECK(!Is<Offline>());
    QCHECK(!offline->why.ok());
  }
  if (std::holds_alternative<Leading>(next) || std::holds_alternative<Following>(next)) {
    QCHECK((!Is<Moving, Offline>()));
    QCHECK_GT(EpochOfRole(next), EpochOfRole(state_));
  }
  std::visit([this](auto& one) { state_.emplace<std::decay_t<decltype(one)>>(std::move(one)); },
             next);
}

}  // namespace quorate
