#include "chaos/workload/client_judge.h"

#include <gtest/gtest.h>

#include <chrono>

#include "base/posix/posix_clock.h"

namespace quorate::sim {
namespace {

TEST(ClientJudgeTest, AForcedExpiryExcusesOnlyTheMembershipsBeforeIt) {
  const PosixClock clock;
  ClientJudge judge(clock, "keys", /*exact_watermarks=*/true);
  const auto hold = [&judge](const char* member, MonoTime confirmed) {
    judge.OnHolding(member, {{{"t", 0}}, confirmed, std::chrono::hours(1)}, confirmed);
  };
  const MonoTime before = clock.Now();
  hold("expired", before);
  judge.BeginExpiry();
  judge.EndExpiry();
  const MonoTime after = clock.Now() + std::chrono::seconds(1);
  hold("successor", after);
  hold("expired", before);
  EXPECT_TRUE(judge.verdict().ok());
  hold("expired", after);
  EXPECT_FALSE(judge.verdict().ok());
}

}  // namespace
}  // namespace quorate::sim
