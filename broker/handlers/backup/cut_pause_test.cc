#include "broker/handlers/backup/cut_pause.h"

#include <gtest/gtest.h>

#include "base/testing/test_loop.h"
#include "broker/handlers/backup/cut_taker.h"

namespace quorate {
namespace {

class CutPauseTest : public ::testing::Test {
 protected:
  TestLoop loop_;
  BackupBarriers barriers_;
  CutPause pause_{&loop_, &barriers_};
};

TEST_F(CutPauseTest, OnlyItsOwnCutResumesItAndTheNextWaitsASecond) {
  ASSERT_TRUE(pause_.Pause(1, false).ok());
  bool has_run = false;
  barriers_.commits.Await([&] { has_run = true; });
  EXPECT_FALSE(pause_.Resume(2).ok());
  EXPECT_FALSE(has_run);
  EXPECT_TRUE(pause_.Resume(1).ok());
  EXPECT_TRUE(has_run);
  EXPECT_FALSE(pause_.Pause(2, false).ok());
}

TEST_F(CutPauseTest, CommitsRunAfterALongPauseForAsLongAsItLasted) {
  ASSERT_TRUE(pause_.Pause(1, false, Millis(5000)).ok());
  loop_.Advance(Millis(2000));
  EXPECT_TRUE(pause_.Resume(1).ok());
  loop_.Advance(Millis(1999));
  EXPECT_FALSE(pause_.CheckReady().ok());
  loop_.Advance(Millis(1));
  EXPECT_TRUE(pause_.CheckReady().ok());
}

TEST(PauseLengthTest, FollowsTheRehearsalAndDoublesUpToItsLimit) {
  PauseLength length(Millis(3000));
  EXPECT_EQ(length.For(Millis(2)), CutPause::kDefaultPause);
  EXPECT_EQ(length.For(Millis(500)), Millis(1000));
  length.OnTooShort();
  EXPECT_EQ(length.For(Millis(500)), Millis(2000));
  length.OnTooShort();
  EXPECT_EQ(length.For(Millis(500)), Millis(3000));
  length.OnLongEnough();
  EXPECT_EQ(length.For(Millis(500)), Millis(1000));
}

TEST_F(CutPauseTest, PauseAndHoldEndByThemselves) {
  ASSERT_TRUE(pause_.Pause(1, true).ok());
  loop_.Advance(CutPause::kDefaultPause);
  EXPECT_FALSE(barriers_.commits.is_closed());
  EXPECT_FALSE(pause_.Resume(1).ok());
  loop_.Advance(CutPause::kMaxHold / 2);
  EXPECT_TRUE(barriers_.cleanup.is_closed());
  ASSERT_TRUE(pause_.Pause(2, true).ok());
  loop_.Advance(CutPause::kMaxHold / 2);
  EXPECT_FALSE(barriers_.cleanup.is_closed());
}

}  // namespace
}  // namespace quorate
