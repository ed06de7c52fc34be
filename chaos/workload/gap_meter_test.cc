#include "chaos/workload/gap_meter.h"

#include <gtest/gtest.h>

namespace quorate::sim {
namespace {

const PartitionName kOne{"t", 0};
const PartitionName kOther{"t", 1};

MonoTime At(int64_t ms) { return MonoTime(Millis(1'000 + ms)); }

TEST(GapMeterTest, APartitionWithoutRecordsThatWaitHasNoGap) {
  GapMeter meter;
  meter.OnSend(kOne, At(0));
  meter.OnAck(kOne, At(20));
  meter.OnSend(kOne, At(5'000));
  meter.OnAck(kOne, At(5'099));
  EXPECT_TRUE(meter.Summary(At(9'000)).empty());
}

TEST(GapMeterTest, AGapLastsFromTheFirstThatWaitsOrTheLatestAcknowledgement) {
  GapMeter meter;
  meter.OnFailure("kill", At(0));
  meter.OnSend(kOne, At(10));
  meter.OnSend(kOne, At(200));
  meter.OnAck(kOne, At(310));  // 300 ms after the first was sent
  meter.OnAck(kOne, At(460));  // 150 ms after that
  const std::vector<FailureGaps> found = meter.Summary(At(9'000));
  ASSERT_EQ(found.size(), 1u);
  EXPECT_EQ(found[0].gaps, 2u);
  EXPECT_EQ(found[0].p50, Millis(150));
  EXPECT_EQ(found[0].p99, Millis(300));
  EXPECT_EQ(found[0].longest, Millis(300));
}

TEST(GapMeterTest, AGapBelongsToTheFailureThatMadeItOne) {
  GapMeter meter;
  meter.OnSend(kOne, At(0));
  meter.OnAck(kOne, At(150));   // calm
  meter.OnSend(kOne, At(995));  // on its way when the node dies
  meter.OnFailure("kill", At(1'000));
  meter.OnFailure("slow", At(3'000));
  meter.OnAck(kOne, At(3'500));
  meter.OnSend(kOther, At(3'600));
  meter.OnAck(kOther, At(3'800));
  meter.OnFailure("kill", At(4'000));
  const std::vector<FailureGaps> found = meter.Summary(At(9'000));
  ASSERT_EQ(found.size(), 3u);
  EXPECT_EQ(found[0].kind, GapMeter::kCalm);
  EXPECT_EQ(found[0].longest, Millis(150));
  EXPECT_EQ(found[1].kind, "kill");
  EXPECT_EQ(found[1].failures, 2u);
  EXPECT_EQ(found[1].longest, Millis(2'505));
  EXPECT_EQ(found[2].kind, "slow");
  EXPECT_EQ(found[2].longest, Millis(200));
}

TEST(GapMeterTest, WhatStillLastsCounts) {
  GapMeter meter;
  meter.OnFailure("kill", At(0));
  meter.OnSend(kOne, At(0));
  EXPECT_EQ(meter.Summary(At(99))[0].gaps, 0u);
  EXPECT_EQ(meter.Summary(At(700))[0].longest, Millis(700));
}

}  // namespace
}  // namespace quorate::sim
