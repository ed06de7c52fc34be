// Each pair of states is tried against the table in replica_state.h.
#include "broker/replica/partition/replica_state.h"

#include <gtest/gtest.h>

#include <string_view>

namespace quorate {
namespace {

enum Kind {
  kOpening,
  kPreparing,
  kLeading,
  kFollowing,
  kTruncating,
  kMoving,
  kOffline,
  kLeaving,
  kKinds
};

ReplicaState::Any Make(int kind, int epoch) {
  PartitionState metadata;
  metadata.leader = NodeId(1);
  metadata.leader_epoch = LeaderEpoch(epoch);
  metadata.replicas = metadata.isr = {NodeId(1)};
  switch (kind) {
    case kOpening:
      return replica::Opening{};
    case kPreparing:
      return replica::PreparingToLead{};
    case kLeading:
      return replica::Leading{
          LeaderState(NodeId(1), {}, metadata, Offset(0), Offset(0), Millis(1), MonoTime())};
    case kFollowing:
      return replica::Following{NodeId(2), LeaderEpoch(epoch)};
    case kTruncating:
      return replica::Truncating{Offset(0)};
    case kMoving:
      return replica::Moving{};
    case kOffline:
      return replica::Offline{absl::DataLossError("corrupt")};
    default:
      return replica::Leaving{};
  }
}

// Returns a replica in the state `kind`; a role has leader epoch 1.
ReplicaState In(int kind) {
  ReplicaState state;
  if (kind == kTruncating) state.TransitionTo(Make(kFollowing, 1));
  state.TransitionTo(Make(kind, 1));
  return state;
}

int KindOf(const ReplicaState& state) {
  if (state.Is<replica::Opening>()) return kOpening;
  if (state.Is<replica::PreparingToLead>()) return kPreparing;
  if (state.Is<replica::Leading>()) return kLeading;
  if (state.Is<replica::Following>()) return kFollowing;
  if (state.Is<replica::Truncating>()) return kTruncating;
  if (state.Is<replica::Moving>()) return kMoving;
  return state.Is<replica::Offline>() ? kOffline : kLeaving;
}

TEST(ReplicaStateTest, AllowsExactlyTheTransitionsOfItsTable) {
  constexpr std::string_view kAllowed[kKinds] = {"xxxx.xxx", ".xxx.xxx", "..xx.xxx", ".xxxxxxx",
                                                 ".xxx.xxx", "x....xxx", "x....x.x", "........"};
  for (int from = 0; from < kKinds; ++from) {
    for (int to = 0; to < kKinds; ++to) {
      SCOPED_TRACE(::testing::Message() << from << " to " << to);
      ReplicaState state = In(from);
      if (kAllowed[from][to] == 'x') {
        state.TransitionTo(Make(to, 2));
        EXPECT_EQ(KindOf(state), to);
      } else {
        EXPECT_DEATH(state.TransitionTo(Make(to, 2)), "replica_state.cc");
      }
    }
  }
}

TEST(ReplicaStateTest, ARoleThatFollowsAnotherOneNeedsANewerEpoch) {
  EXPECT_DEATH(In(kLeading).TransitionTo(Make(kFollowing, 1)), "EpochOfRole");
  EXPECT_DEATH(In(kFollowing).TransitionTo(Make(kLeading, 1)), "EpochOfRole");
}

TEST(ReplicaStateTest, ATransitionResetsTheDataOfTheState) {
  ReplicaState state = In(kLeading);
  state.As<replica::Leading>().acked_end = Offset(5);
  state.TransitionTo(Make(kLeading, 2));
  EXPECT_EQ(state.As<replica::Leading>().acked_end, Offset(0));
}

TEST(ReplicaStateTest, TheDataOfAnotherStateCannotBeRead) {
  EXPECT_DEATH(In(kFollowing).As<replica::Leading>(), "Is<State>");
}

}  // namespace
}  // namespace quorate
