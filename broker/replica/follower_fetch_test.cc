// Consumers that read from followers (KIP-392).
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "broker/replica/testing/replica_cluster.h"
#include "proto/kafka/status_to_error.h"

namespace quorate::testing {
namespace {

class FollowerFetchTest : public ::testing::Test {
 protected:
  using Result = std::shared_ptr<std::optional<FetchPartitionResult>>;

  // Broker 1 leads, and all replicas have three records.
  FollowerFetchTest() {
    for (int i = 0; i < 3; ++i) cluster.Produce(1, id, std::string(20, 'a'));
    cluster.Run();
    spec.may_use_follower = true;
    spec.max_wait = std::chrono::minutes(1);
  }

  Result Fetch(int broker, int64_t offset, LeaderEpoch epoch = kNoLeaderEpoch) {
    FetchSpec asked = spec;
    FetchPartition& partition = asked.partitions.emplace_back();
    partition.partition = id;
    partition.fetch_offset = Offset(offset);
    partition.current_leader_epoch = epoch;
    auto result = std::make_shared<std::optional<FetchPartitionResult>>();
    cluster.replicas(broker).Fetch(std::move(asked),
                                   [result](FetchResult got) { *result = got.partitions.at(0); });
    cluster.Run();
    return result;
  }
  static FetchPartitionResult Of(const Result& result) {
    EXPECT_TRUE(result->has_value()) << "the fetch still waits";
    return result->value_or(FetchPartitionResult());
  }
  static bool IsRejected(const Result& result) {
    return kafka::ErrorFor(Of(result).status) == kafka::KafkaError::kNotLeaderOrFollower;
  }
  LeaderEpoch epoch() { return cluster.image().FindPartition(id)->leader_epoch; }

  ReplicaCluster cluster{3};
  TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
  FetchSpec spec;
};

TEST_F(FollowerFetchTest, AFollowerServesOnlyFetchesThatMayUseIt) {
  EXPECT_EQ(Of(Fetch(2, 0)).offsets, 3);
  spec.may_use_follower = false;
  EXPECT_TRUE(IsRejected(Fetch(2, 0)));
}

TEST_F(FollowerFetchTest, RecordsAboveTheHighWatermarkAreDeliveredOnceItPassesThem) {
  cluster.Crash(3);
  cluster.Produce(1, id, "b");
  cluster.Run();
  ASSERT_EQ(cluster.Positions(2, id).end_offset, Offset(4));
  const Result result = Fetch(2, 3);
  EXPECT_FALSE(result->has_value());
  cluster.Fence(3);
  cluster.Run();
  EXPECT_EQ(Of(result).offsets, 1);
}

TEST_F(FollowerFetchTest, OnlyTheLeaderCallsAnOffsetOutOfRange) {
  EXPECT_TRUE(IsRejected(Fetch(2, 4)));
  EXPECT_EQ(kafka::ErrorFor(Of(Fetch(1, 4)).status), kafka::KafkaError::kOffsetOutOfRange);
}

TEST_F(FollowerFetchTest, TheLeaderRedirectsAtOnceToAnInSyncReplica) {
  spec.nearby = {NodeId(2)};
  const FetchPartitionResult result = Of(Fetch(1, 3));
  EXPECT_EQ(result.preferred_replica, NodeId(2));
  EXPECT_EQ(Of(Fetch(1, 0)).record_bytes, 0);
  cluster.Crash(2);
  cluster.Fence(2);
  cluster.Run();
  EXPECT_EQ(Of(Fetch(1, 1)).offsets, 2);
}

TEST_F(FollowerFetchTest, AFollowerThatLosesItsLeaderEndsDelayedFetches) {
  const Result result = Fetch(2, 3);
  cluster.Crash(1);
  cluster.Run(std::chrono::seconds(3));
  EXPECT_TRUE(IsRejected(result));
}

TEST_F(FollowerFetchTest, AFollowerThatLeavesTheIsrNamesTheLeader) {
  spec.locality = Locality::kSameRack;
  const Result with_epoch = Fetch(2, 3, epoch());
  const Result without_epoch = Fetch(2, 3);
  cluster.Fence(2);
  cluster.Run();
  EXPECT_EQ(Of(with_epoch).preferred_replica, NodeId(1));
  EXPECT_EQ(Of(without_epoch).preferred_replica, NodeId(1));
  EXPECT_TRUE(IsRejected(without_epoch)) << "it may take this broker for the leader";
}

TEST_F(FollowerFetchTest, AnIdlePartitionIsServedAgainAfterALeaderChange) {
  cluster.Crash(1);
  cluster.Fence(1);
  cluster.Run(std::chrono::seconds(2));
  EXPECT_EQ(Of(Fetch(3, 0, epoch())).offsets, 3);
}

TEST_F(FollowerFetchTest, RevokedRecordsAreNotSent) {
  const FetchPartitionResult result = Of(Fetch(2, 0));
  EXPECT_FALSE(result.records.at(0).is_revoked());
  cluster.partition(2, id)->reads().RevokeRecords();
  EXPECT_TRUE(result.records.at(0).is_revoked());
  EXPECT_FALSE(Of(Fetch(2, 0)).records.at(0).is_revoked());
}

}  // namespace
}  // namespace quorate::testing
