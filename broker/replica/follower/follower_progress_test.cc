// A test per promise of FollowerProgress.
#include "broker/replica/follower/follower_progress.h"

#include <gtest/gtest.h>

#include <optional>
#include <utility>

#include "broker/replica/testing/handle_world.h"

namespace quorate {
namespace {

constexpr LeaderEpoch kEpoch{1};

struct NoController final : IsrUpdater {
  void WhenReady(Task task) override { task(); }
  void Submit(IsrProposal, Done) override {}
};

// Broker 1 follows broker 2, and is in sync unless a test says otherwise.
struct FollowerProgressTest : ::testing::Test, testing::HandleWorld, SpaceShortage::Owner {
  FollowerProgressTest() {
    env->isr_updater = &controller;
    image.leader = NodeId(2);
    image.leader_epoch = kEpoch;
    image.replicas = image.isr = {NodeId(1), NodeId(2)};
    following.Begin(NodeId(2));
  }
  const PartitionState& metadata() const override { return image; }
  bool MayLeaveIsr() const override { return false; }
  bool FindsSpace() override { return false; }
  void OnSpaceChecked() override {}

  std::optional<FetchPartition> Next() const {
    return following.NextFetch({NodeId(2), kEpoch}, Offset(0));
  }

  NoController controller;
  PartitionState image;
  SpaceShortage shortage{env, id, this};
  FollowerProgress following{id, handle, shortage};
};

TEST_F(FollowerProgressTest, AFetchGoesOnWhereTheLogEndsAndNamesItsLastEpoch) {
  ASSERT_TRUE(Next().has_value());
  EXPECT_EQ(Next()->last_fetched_epoch, kNoLeaderEpoch);
  Append(3);
  EXPECT_EQ(Next()->fetch_offset, Offset(3));
  EXPECT_EQ(Next()->last_fetched_epoch, kEpoch);
}

TEST_F(FollowerProgressTest, WithoutSpaceTheLeaderIsAskedOnlyWhenAPollIsDue) {
  Append(1);
  Flush();
  following.OnCompared(kEpoch, /*has_records=*/true);
  shortage.Begin();
  EXPECT_FALSE(Next().has_value());
  following.AllowPoll();
  EXPECT_TRUE(Next().has_value());
  following.EndPoll();
  EXPECT_FALSE(Next().has_value());
}

TEST_F(FollowerProgressTest, WithoutSpaceAReplicaOutOfTheIsrDoesNotLookCaughtUp) {
  Append(2);
  Flush();
  following.OnCompared(kEpoch, /*has_records=*/true);
  shortage.Begin();
  following.AllowPoll();
  EXPECT_EQ(Next()->fetch_offset, Offset(2));
  image.isr = {NodeId(2)};
  EXPECT_EQ(Next()->fetch_offset, Offset(1));
}

TEST_F(FollowerProgressTest, WithoutSpaceTheLogsAreStillComparedInANewEpoch) {
  Append(2);
  Flush();
  image.isr = {NodeId(2)};
  shortage.Begin();
  following.AllowPoll();
  EXPECT_EQ(Next()->fetch_offset, Offset(2));  // tells all that this log has
}

TEST_F(FollowerProgressTest, ALogThatWasEmptyAfterTheLastPurgeLacksNoDeletion) {
  EXPECT_TRUE(following.HasBegunSincePurges(kEpoch, /*compacted_to=*/Offset(9), Offset(5)));
  Append(1);
  EXPECT_TRUE(following.HasBegunSincePurges(kEpoch, Offset(20), /*purged_to=*/Offset(9)));
  EXPECT_FALSE(following.HasBegunSincePurges(kEpoch, Offset(20), /*purged_to=*/Offset(10)));
}

TEST_F(FollowerProgressTest, WhatOneLeaderHasPurgedSaysNothingOfAnothersLog) {
  EXPECT_TRUE(following.HasBegunSincePurges(kEpoch, Offset(9), Offset(5)));
  Append(1);
  EXPECT_FALSE(following.HasBegunSincePurges(kEpoch + 1, Offset(9), Offset(5)));
}

}  // namespace
}  // namespace quorate
