#include "chaos/workload/failure_gaps.h"

#include <gtest/gtest.h>

namespace quorate::sim {
namespace {

MonoTime At(int64_t ms) { return MonoTime(Millis(1'000 + ms)); }

TEST(FailureGapsTest, AGapBelongsToTheFailureThatMadeItOne) {
  const GapLog::Key key(PartitionGap::Kind::kWrites, {"t", 0});
  GapLog log;
  log.Begin(At(0), kLeastGap);
  // The second is too short, and the third is on its way when the node dies.
  for (const auto& [sent, acknowledged] :
       {std::pair(0, 150), {500, 599}, {995, 3'500}, {3'600, 3'800}, {4'100, 4'400}}) {
    log.Await(key, At(sent));
    log.OnProgress(key, At(acknowledged));
  }
  log.Await(key, At(8'000));  // It still lasts.
  const std::vector<FailureGaps> found = GapsByFailure(
      log.All(At(9'000)), {{At(1'000), "kill"}, {At(3'000), "slow"}, {At(4'000), "kill"}});
  ASSERT_EQ(found.size(), 3U);
  EXPECT_EQ(found[0].kind, kBeforeAnyFailure);
  EXPECT_EQ(found[0].gaps, 1U);
  EXPECT_EQ(found[1].kind, "kill");
  EXPECT_EQ(found[1].failures, 2U);
  EXPECT_EQ(found[1].gaps, 3U);
  EXPECT_EQ(found[1].p50, Millis(1'000));
  EXPECT_EQ(found[1].p99, Millis(2'505));
  EXPECT_EQ(found[2].kind, "slow");
  EXPECT_EQ(found[2].longest, Millis(200));
}

}  // namespace
}  // namespace quorate::sim
