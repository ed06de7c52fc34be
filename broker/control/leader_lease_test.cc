#include "broker/control/leader_lease.h"

#include <gtest/gtest.h>

#include "base/testing/test_loop.h"

namespace quorate {
namespace {

class LeaderLeaseTest : public ::testing::Test {
 protected:
  void Grant(MonoTime sent, int64_t index = 0, bool is_fenced = false) {
    lease_.OnGrant({sent, Millis(1500), LogIndex(index), is_fenced});
  }

  TestLoop loop_;
  int renewals_ = 0;
  LeaderLease lease_{&loop_, Millis(1500), [this] { ++renewals_; }};
};

TEST_F(LeaderLeaseTest, CountsFromTheSendingOfTheHeartbeat) {
  const MonoTime sent = loop_.Now();
  loop_.Advance(Millis(600));
  EXPECT_FALSE(lease_.MayAcknowledge());
  Grant(sent);
  loop_.Advance(Millis(899));
  EXPECT_TRUE(lease_.MayAcknowledge());
  loop_.Advance(Millis(1));
  EXPECT_FALSE(lease_.MayAcknowledge());
}

TEST_F(LeaderLeaseTest, AfterAStallItNeedsANewHeartbeatAndItsMetadata) {
  const MonoTime sent = loop_.Now();
  Grant(sent);
  loop_.Stall(Millis(1200));
  EXPECT_FALSE(lease_.MayAcknowledge());
  EXPECT_EQ(renewals_, 1);
  bool is_released = false;
  lease_.Await([&] { is_released = true; });
  Grant(sent);
  Grant(loop_.Now(), 7);
  lease_.OnApplied(LogIndex(6));
  EXPECT_FALSE(is_released);
  lease_.OnApplied(LogIndex(7));
  EXPECT_TRUE(is_released);
}

TEST_F(LeaderLeaseTest, AnUnbrokenLeaseWaitsForNoMetadata) {
  Grant(loop_.Now());
  loop_.Advance(Millis(500));
  Grant(loop_.Now(), 100);
  EXPECT_TRUE(lease_.IsHeld());
}

TEST_F(LeaderLeaseTest, ALaterControllerCanLowerTheIndex) {
  Grant(loop_.Now(), 9);
  lease_.OnApplied(LogIndex(8));
  EXPECT_FALSE(lease_.IsHeld());
  Grant(loop_.Now(), 8);
  EXPECT_TRUE(lease_.IsHeld());
}

TEST_F(LeaderLeaseTest, AFencedBrokerWaitsAsLongAsAControllerSaysSo) {
  for (int i = 0; i < 20; ++i) {
    Grant(loop_.Now(), 0, /*is_fenced=*/true);
    loop_.Advance(Millis(500));
    EXPECT_FALSE(lease_.MayAcknowledge());
  }
}

TEST_F(LeaderLeaseTest, WithoutAControllerWritesContinueUntilTheNextStall) {
  Grant(loop_.Now());
  loop_.Advance(Millis(2000));
  bool is_released = false;
  lease_.Await([&] { is_released = true; });
  loop_.Advance(Millis(900));
  EXPECT_FALSE(is_released);
  loop_.Advance(Millis(100));
  EXPECT_TRUE(is_released);
  EXPECT_FALSE(lease_.IsHeld());
  loop_.Stall(Millis(2000));
  EXPECT_FALSE(lease_.MayAcknowledge());
  loop_.Advance(LeaderLease::kMinPatience);
  EXPECT_TRUE(lease_.MayAcknowledge());
}

TEST_F(LeaderLeaseTest, AfterALongStallItWaitsLongerForAController) {
  loop_.Stall(Millis(40'000));
  EXPECT_FALSE(lease_.MayAcknowledge());
  loop_.Advance(LeaderLease::kMaxPatienceAfterStall - Millis(1));
  EXPECT_FALSE(lease_.MayAcknowledge());
  loop_.Advance(Millis(1));
  EXPECT_TRUE(lease_.MayAcknowledge());
  Grant(loop_.Now());
  loop_.Advance(LeaderLease::kMinPatience);
  EXPECT_TRUE(lease_.MayAcknowledge());
}

}  // namespace
}  // namespace quorate
