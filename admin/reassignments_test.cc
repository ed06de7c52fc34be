#include "admin/reassignments.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

const PartitionName kMoved("t", 0);

TEST(PlanUndrainTest, CancelsOnlyWhatLeavesTheBroker) {
  const OngoingMoves moves = {{kMoved, {{1}, {3}, {3}, 3, {1, 3}}}};
  EXPECT_EQ(PlanUndrain(moves, 3), (ReplicaTargets{{kMoved, std::nullopt}}));
  EXPECT_TRUE(PlanUndrain(moves, 1).empty());
}

TEST(PlanUndrainTest, AnotherBrokerStillLeavesAndAFinishedCopyIsKept) {
  const OngoingMoves moves = {{kMoved, {{1, 2}, {3, 4}, {2, 3, 4}, 3, {1, 2, 3, 4}}}};
  EXPECT_EQ(PlanUndrain(moves, 3).at(kMoved), (std::vector{3, 2}));
}

TEST(PlanUndrainTest, AHigherReplicationFactorIsKept) {
  const OngoingMoves moves = {{kMoved, {{1, 2}, {3}, {3}, 3, {1, 2, 3}}}};
  EXPECT_EQ(PlanUndrain(moves, 3).at(kMoved), (std::vector{1, 3}));
}

}  // namespace
}  // namespace quorate
