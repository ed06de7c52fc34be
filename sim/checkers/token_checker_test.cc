#include "sim/checkers/token_checker.h"

#include <gtest/gtest.h>

namespace quorate::sim {
namespace {

// It takes 10 ms.
TokenLogin TokenLoginAt(int64_t index, WallMillis time, bool passed, int64_t session_ms = 100) {
  return {1,
          "t",
          {1, index, MonoTime(Millis(10)), ClusterClock::Reading{0, time}},
          {1, index, MonoTime(Millis(20)), ClusterClock::Reading{0, time + 10}},
          passed,
          session_ms};
}

// The token is created at index 10, renewed at 20 and removed at 30.
bool IsRightTokenLogin(const TokenLogin& login) {
  Verdict verdict;
  TokenChecker checker(verdict);
  checker.OnTokens(10, {{"t", 5000}});
  checker.OnTokens(20, {{"t", 9000}});
  checker.OnTokens(30, {});
  checker.OnLogin(login);
  return verdict.ok();
}

TEST(TokenChecker, TheBrokersOwnImageAndTimeDecide) {
  for (const bool passed : {false, true}) {
    EXPECT_NE(IsRightTokenLogin(TokenLoginAt(9, 1000, passed)), passed);
    EXPECT_EQ(IsRightTokenLogin(TokenLoginAt(10, 1000, passed)), passed);
    EXPECT_NE(IsRightTokenLogin(TokenLoginAt(19, 5000, passed)), passed);
    EXPECT_EQ(IsRightTokenLogin(TokenLoginAt(20, 5000, passed)), passed);
    EXPECT_NE(IsRightTokenLogin(TokenLoginAt(30, 5000, passed)), passed);
  }
}

TEST(TokenChecker, AChangeDuringTheLoginAllowsBothOutcomes) {
  for (const bool passed : {false, true}) {
    TokenLogin removed = TokenLoginAt(29, 1000, passed);
    removed.after.applied = 30;
    EXPECT_TRUE(IsRightTokenLogin(removed));
    TokenLogin set_back = TokenLoginAt(10, 5100, passed);
    set_back.after.time->time = 4000;
    EXPECT_TRUE(IsRightTokenLogin(set_back));
  }
}

TEST(TokenChecker, ASessionEndsWithItsToken) {
  EXPECT_TRUE(IsRightTokenLogin(TokenLoginAt(10, 1000, true, 4000)));
  EXPECT_FALSE(IsRightTokenLogin(TokenLoginAt(10, 1000, true, 4001)));
  EXPECT_FALSE(IsRightTokenLogin(TokenLoginAt(10, 1000, true, 0)));
}

TEST(TokenChecker, ALoopThatIsBehindMayAddOnlyItsLagToTheSession) {
  TokenLogin login = TokenLoginAt(10, 1000, true, 4005);
  login.before.lead = Millis(5);
  EXPECT_TRUE(IsRightTokenLogin(login));
  ++login.session_ms;
  EXPECT_FALSE(IsRightTokenLogin(login));
}

}  // namespace
}  // namespace quorate::sim
