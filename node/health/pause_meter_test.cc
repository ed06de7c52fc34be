#include "node/health/pause_meter.h"

#include <gtest/gtest.h>

#include "base/testing/test_loop.h"

namespace quorate {
namespace {

TEST(PauseMeterTest, ASlowFsyncInARunningProcessCountsInFull) {
  TestLoop loop;
  const PauseMeter meter(&loop);
  EXPECT_EQ(meter.RunningTime(Millis(300)), Millis(300)) << "before the first tick";
  loop.Advance(Millis(1550));
  loop.Stall(Millis(120));  // The tick is late, but by less than a period.
  EXPECT_EQ(meter.RunningTime(Millis(1500)), Millis(1500));
}

TEST(PauseMeterTest, APauseIsLeftOutWhicheverThreadRunsFirst) {
  TestLoop loop;
  const PauseMeter meter(&loop);
  loop.Advance(Millis(1030));
  loop.Stall(Millis(1500));
  EXPECT_EQ(meter.RunningTime(Millis(1505)), Millis(75));
  loop.Run();
  EXPECT_EQ(meter.RunningTime(Millis(1505)), Millis(75));
}

TEST(PauseMeterTest, OnlyThePartOfAPauseWithinTheSpanIsLeftOut) {
  TestLoop loop;
  const PauseMeter meter(&loop);
  loop.Run();
  loop.Stall(Millis(1500));
  loop.Advance(Millis(2000));
  EXPECT_EQ(meter.RunningTime(Millis(1900)), Millis(1900));
  EXPECT_EQ(meter.RunningTime(Millis(2300)), Millis(2000));
}

}  // namespace
}  // namespace quorate
