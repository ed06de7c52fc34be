// A test per promise of Departures.
#include "broker/replica/log_dirs/departures.h"

#include <gtest/gtest.h>

#include <list>
#include <memory>
#include <string>
#include <vector>

#include "base/testing/test_loop.h"
#include "broker/replica/testing/replica_cluster.h"

namespace quorate {
namespace {

struct DeparturesTest : ::testing::Test {
  Partition* Make(const std::string& topic, uint8_t id) {
    return &partitions.emplace_back(&env, LogName{topic, PartitionIndex(0), Uuid({id})},
                                    ReplicaConfig());
  }
  using Partitions = std::vector<Partition*>;

  TestLoop loop;
  PartitionEnv env = testing::EnvOn(&loop);
  std::list<Partition> partitions;
  Departures departures;
};

TEST_F(DeparturesTest, APartitionOpensAtOnceWhereNobodyLeaves) {
  departures.Begin(Make("a", 1));
  EXPECT_TRUE(departures.MayOpen(Make("b", 2)));
}

TEST_F(DeparturesTest, ATopicMadeAgainWaitsForTheDirectory) {
  const auto old = Make("a", 1);
  const auto next = Make("a", 2);
  departures.Begin(old);
  EXPECT_FALSE(departures.MayOpen(next));
  departures.End(old);
  EXPECT_EQ(departures.TakeWaiting(*old), Partitions{next});
  EXPECT_TRUE(departures.MayOpen(next));
  EXPECT_TRUE(departures.empty());
}

TEST_F(DeparturesTest, ATopicThatIsBackUnderAnotherNameWaitsForItsLog) {
  const auto old = Make("a", 1);
  const auto next = Make("b", 1);
  departures.Begin(old);
  EXPECT_FALSE(departures.MayOpen(next));
  departures.End(old);
  EXPECT_EQ(departures.TakeWaiting(*old), Partitions{next});
}

TEST_F(DeparturesTest, TheLastOfSeveralThatLeaveOnePlaceLetsTheNextOpen) {
  const auto first = Make("a", 1);
  const auto second = Make("a", 2);
  const auto next = Make("a", 3);
  departures.Begin(first);
  departures.Begin(second);
  EXPECT_FALSE(departures.MayOpen(next));
  departures.End(first);
  EXPECT_TRUE(departures.TakeWaiting(*first).empty());
  departures.End(second);
  EXPECT_EQ(departures.TakeWaiting(*second), Partitions{next});
}

TEST_F(DeparturesTest, APartitionThatLeavesDoesNotWaitAnyMore) {
  const auto old = Make("a", 1);
  const auto next = Make("a", 2);
  departures.Begin(old);
  EXPECT_FALSE(departures.MayOpen(next));
  departures.Begin(next);
  departures.End(next);
  departures.End(old);
  EXPECT_TRUE(departures.TakeWaiting(*old).empty());
}

}  // namespace
}  // namespace quorate
