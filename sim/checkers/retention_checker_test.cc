#include "sim/checkers/retention_checker.h"

#include <gtest/gtest.h>

namespace quorate::sim {
namespace {

constexpr int32_t kLeader = 1;
constexpr int32_t kFollower = 2;
constexpr int64_t kClosed = -1;

class RetentionCheckerTest : public ::testing::Test {
 protected:
  RetentionCheckerTest() {
    See(kLeader, 10);
    See(kFollower, 10);
  }
  void See(int32_t node, int64_t start) {
    checker_.OnLogStart(node, node == kLeader, {"brief", 0}, start, now_);
  }
  void PassASecond() {
    now_ = now_ + std::chrono::seconds(1);
    checker_.OnTime(now_, /*is_known=*/true);
  }

  Verdict verdict_;
  RetentionChecker checker_{verdict_, Millis(8000)};
  MonoTime now_;
};

TEST_F(RetentionCheckerTest, FindsAFollowerThatDeletesByItself) {
  See(kFollower, 20);
  PassASecond();
  EXPECT_FALSE(verdict_.ok());
}

TEST_F(RetentionCheckerTest, AFollowerMayBeSeenJustBeforeItsLeaderCloses) {
  See(kFollower, 20);
  See(kLeader, kClosed);
  PassASecond();
  EXPECT_TRUE(verdict_.ok());
}

TEST_F(RetentionCheckerTest, AFollowerThatStoodStillHearsTheLastDeletionOfAClosedLeaderLate) {
  See(kLeader, kClosed);
  PassASecond();
  See(kFollower, 20);
  PassASecond();
  EXPECT_TRUE(verdict_.ok());
}

TEST_F(RetentionCheckerTest, AClosedLeaderExcusesNothingOnceTheFollowerHasGoneOn) {
  See(kLeader, kClosed);
  See(kFollower, 10);
  PassASecond();
  See(kFollower, 20);
  PassASecond();
  EXPECT_FALSE(verdict_.ok());
}

}  // namespace
}  // namespace quorate::sim
