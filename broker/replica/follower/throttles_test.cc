#include "broker/replica/follower/throttles.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "broker/replica/testing/replica_cluster.h"
#include "metadata/replay.h"

namespace quorate {
namespace {

using std::chrono::seconds;
using testing::MoveRecord;

TEST(Throttle, IsBusyForAsLongAsItsBytesTake) {
  TestLoop loop;
  loop.Advance(seconds(10));
  Throttle throttle(&loop);
  throttle.SetRate(1000);
  throttle.Pay(2100);  // a tenth of a second was saved up
  loop.Advance(Millis(1999));
  EXPECT_FALSE(throttle.is_free());
  loop.Advance(Millis(1));
  EXPECT_TRUE(throttle.is_free());
}

TEST(Throttle, TurnsComeInOrderAndSoonerWithARefundOrAHigherRate) {
  TestLoop loop;
  Throttle throttle(&loop);
  throttle.SetRate(1000);
  std::vector<int> turns;
  for (const int number : {1, 2, 3}) {
    throttle.WhenFree([&, number] {
      turns.push_back(number);
      throttle.Pay(1'000'000);
    });
  }
  loop.Advance(seconds(1));
  EXPECT_EQ(turns, std::vector{1});
  throttle.Pay(-1'000'000);
  loop.Advance(Millis(1));
  EXPECT_EQ(turns, (std::vector{1, 2}));
  throttle.SetRate(Throttle::kNoLimit);
  loop.Advance(Millis(1));
  EXPECT_EQ(turns, (std::vector{1, 2, 3}));
}

TEST(MoveSpeed, IsSharedByTheBrokersThatAreUpAndHaveSomethingToCopy) {
  const Uuid topic = testing::TestUuid(1);
  MetadataImage image;
  MoveSpeed speed;
  const auto share_after = [&](const std::vector<std::string>& records) {
    MetadataDelta delta;
    for (const std::string& record : records) {
      EXPECT_TRUE(Replay(image.index(), record, &image, &delta).ok());
    }
    speed.Follow(image, delta);
    return speed.share();
  };
  EXPECT_EQ(share_after({testing::RegisterRecord(2, 0), testing::RegisterRecord(3, 1),
                         testing::TopicRecord("t", topic), testing::PartitionRecord(topic, 0, {1}),
                         testing::PartitionRecord(topic, 1, {1})}),
            INT64_MAX);
  EXPECT_EQ(share_after({MoveRecord(topic, 0, {2, 1}, {2}, {1}, 800)}), 800);
  EXPECT_EQ(share_after({MoveRecord(topic, 1, {3, 1}, {3}, {1}, 600)}), 300);
  EXPECT_EQ(share_after({testing::FenceRecord(3, 1, true)}), 600);
  EXPECT_EQ(share_after({testing::IsrRecord(topic, 1, {3, 1})}), 800);
  EXPECT_EQ(share_after({testing::RemoveTopicRecord(topic)}), INT64_MAX);
}

// Broker 1 has 1 MB, which broker 2 is to copy at 100 kB/s.
class ThrottledCopyTest : public ::testing::Test {
 protected:
  static constexpr int64_t kRate = 100'000;

  ThrottledCopyTest() {
    cluster.Run();
    for (int i = 0; i < 200; ++i) cluster.Produce(1, id, std::string(4930, 'x'));
    cluster.Run();
  }
  void SetRates(int broker, int64_t as_leader, int64_t as_follower) {
    ReplicaManagerOptions options;
    options.leader_throttled_rate = as_leader;
    options.follower_throttled_rate = as_follower;
    cluster.replicas(broker).SetOptions(options);
  }
  bool IsInSync() { return cluster.image().FindPartition(id)->isr.size() == 2; }
  double SecondsToCopy(int64_t bytes_per_second = 0) {
    const MonoTime begin = cluster.loop().Now();
    cluster.Commit({MoveRecord(id.topic_id, 0, {1, 2}, {2}, {}, bytes_per_second)});
    while (!IsInSync() && cluster.loop().Now() - begin < seconds(60)) cluster.Run();
    return std::chrono::duration<double>(cluster.loop().Now() - begin).count();
  }
  void ExpectWritesAtOnce() {
    std::vector<std::shared_ptr<testing::ReplicaCluster::Produced>> writes;
    for (int i = 0; i < 100; ++i) writes.push_back(cluster.Produce(1, id, std::string(4930, 'x')));
    cluster.Run();
    ASSERT_TRUE(writes.back()->outcome.has_value());
    EXPECT_TRUE(writes.back()->outcome->status.ok()) << writes.back()->outcome->status;
  }

  testing::ReplicaCluster cluster{2};
  const TopicPartition id =
      cluster.MakeTopic("t", {1},
                        {{"min.insync.replicas", "2"},
                         {"leader.replication.throttled.replicas", "0:1, 5:2"},
                         {"follower.replication.throttled.replicas", "*"}});
};

TEST_F(ThrottledCopyTest, WithoutARateNothingIsSlowed) { EXPECT_LT(SecondsToCopy(), 0.5); }

TEST_F(ThrottledCopyTest, ALeaderKeepsItsRateUntilTheReplicaIsInSync) {
  SetRates(1, kRate, Throttle::kNoLimit);
  EXPECT_NEAR(SecondsToCopy(), 10, 0.5);
  ExpectWritesAtOnce();
}

TEST_F(ThrottledCopyTest, AFollowerKeepsItsRateUntilItIsInSync) {
  SetRates(2, Throttle::kNoLimit, kRate);
  EXPECT_NEAR(SecondsToCopy(), 10, 0.5);
  ExpectWritesAtOnce();
}

TEST_F(ThrottledCopyTest, BothRatesTogetherAreNoSlowerThanOne) {
  SetRates(1, kRate, kRate);
  SetRates(2, kRate, kRate);
  EXPECT_NEAR(SecondsToCopy(), 10, 0.5);
}

TEST_F(ThrottledCopyTest, AMoveKeepsItsOwnSpeed) {
  EXPECT_NEAR(SecondsToCopy(kRate), 10, 0.5);
  ExpectWritesAtOnce();
}

TEST_F(ThrottledCopyTest, AReplicaThatIsComingDoesNotCountForTheMinimum) {
  cluster.Commit({MoveRecord(id.topic_id, 0, {1, 2}, {2}, {}, kRate)});
  cluster.Run(seconds(1));
  ExpectWritesAtOnce();
  EXPECT_FALSE(IsInSync());
}

TEST(ThrottledPartitions, AreThoseThatTheListNamesWithThisBroker) {
  const ThrottledPartitions some("0:1,1 : 1,2:2", NodeId(1));
  EXPECT_TRUE(some.Has(PartitionIndex(1)));
  EXPECT_FALSE(some.Has(PartitionIndex(2)));
  EXPECT_FALSE(ThrottledPartitions("", NodeId(1)).Has(PartitionIndex(0)));
}

}  // namespace
}  // namespace quorate
