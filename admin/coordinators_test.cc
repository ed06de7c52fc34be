#include "admin/coordinators.h"

#include <gtest/gtest.h>

#include <functional>

#include "admin/topics.h"
#include "client/blocking/blocking_brokers.h"
#include "client/blocking/testing/answering_broker.h"

namespace quorate {
namespace {

constexpr char kInternal[] = "__consumer_offsets";

// Brokers 1 and 2, each with its own view of the topic's only partition.
class CoordinatorsTest : public ::testing::Test {
 protected:
  void SetUp() override {
    kafka::DescribeTopicPartitionsResponse listed;
    listed.topics.emplace_back().name = kInternal;
    for (const int32_t id : {1, 2}) {
      brokers[id].Say<kafka::DescribeTopicPartitionsRequest>(listed);
      See(id, /*leader=*/1, /*epoch=*/0);
    }
  }

  void See(int32_t broker, int32_t leader, int32_t epoch) {
    kafka::MetadataResponse response;
    auto& partition = response.topics.emplace_back().partitions.emplace_back();
    response.topics[0].name = kInternal;
    partition.leader_id = leader;
    partition.leader_epoch = epoch;
    partition.replica_nodes = {1, 2};
    brokers[broker].Say<kafka::MetadataRequest>(response);
  }

  // `first` stands for the listing of broker 1 in the first round.
  Gaps List(const std::function<absl::Status()>& first = absl::OkStatus) {
    BlockingBrokers clients(ClusterAccess::WithoutLogin(""),
                            {{1, brokers[1].address()}, {2, brokers[2].address()}}, 20'000);
    const auto reset = [&] { ++rounds; };
    const auto list = [&](int32_t id) {
      return id == 1 && rounds == 1 ? first() : absl::OkStatus();
    };
    return ListAtCoordinators(clients, kInternal, reset, list)
        .Missing(clients, kInternal, "groups");
  }

  std::map<int32_t, AnsweringBroker> brokers;
  int rounds = 0;
};

TEST_F(CoordinatorsTest, ListsOnceIfNothingMoves) {
  EXPECT_EQ(List(), Gaps());
  EXPECT_EQ(rounds, 1);
}

TEST_F(CoordinatorsTest, RepeatsIfTheLeaderEpochChangesDuringAListing) {
  const auto reelect = [&] {
    See(1, /*leader=*/1, /*epoch=*/2);
    return absl::OkStatus();
  };
  EXPECT_EQ(List(reelect), Gaps());
  EXPECT_EQ(rounds, 2);
}

TEST_F(CoordinatorsTest, RepeatsWhileACoordinatorLoads) {
  EXPECT_EQ(List([] { return kafka::KafkaStatus(kafka::KafkaError::kCoordinatorLoadInProgress); }),
            Gaps());
  EXPECT_EQ(rounds, 2);
}

TEST_F(CoordinatorsTest, ReportsAPartitionThatNoBrokerClaims) {
  See(1, /*leader=*/2, /*epoch=*/1);
  EXPECT_EQ(List(), Gaps{"groups whose coordinator is moving: try again"});
}

TEST_F(CoordinatorsTest, ReportsAPartitionThatTwoBrokersClaim) {
  See(2, /*leader=*/2, /*epoch=*/1);
  EXPECT_EQ(List(), Gaps{"groups whose coordinator is moving: try again"});
}

TEST_F(CoordinatorsTest, DoesNotWaitForAnOfflinePartition) {
  See(1, /*leader=*/-1, /*epoch=*/1);
  EXPECT_EQ(List(), Gaps{"groups in 1 partition of __consumer_offsets: no leader; the replicas are "
                         "on broker 1, 2"});
  EXPECT_EQ(rounds, 1);
}

TEST_F(CoordinatorsTest, DoesNotWaitForAnUnreachableBroker) {
  EXPECT_EQ(List([] { return absl::UnavailableError("down"); }), Gaps{"groups of broker 1: down"});
  EXPECT_EQ(rounds, 1);
}

}  // namespace
}  // namespace quorate
