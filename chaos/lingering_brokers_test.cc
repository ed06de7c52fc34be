#include "chaos/lingering_brokers.h"

#include <gtest/gtest.h>

#include <chrono>

namespace quorate::chaos {
namespace {

class LingeringBrokersTest : public ::testing::Test {
 protected:
  static MonoTime At(int second) { return MonoTime(std::chrono::seconds(second)); }

  // Partition 0 is on brokers 1 and 2, and partition 1 on broker 2 alone.
  kafka::MetadataResponse Metadata(int second, int32_t leader) {
    kafka::MetadataResponse response;
    for (int32_t id = leader; id <= 2; ++id)
      response.brokers.push_back({id, "host", 9090 + id, {}});
    auto& topic = response.topics.emplace_back();
    topic.name = "t";
    topic.partitions.resize(2);
    topic.partitions[0].leader_id = leader;
    topic.partitions[0].replica_nodes = {1, 2};
    topic.partitions[1].partition_index = 1;
    topic.partitions[1].leader_id = 2;
    topic.partitions[1].replica_nodes = {2};
    lingering_.Pass(At(second), &response);
    return response;
  }
  int CoordinatorPort(int second, const std::string& group, int32_t real) {
    kafka::FindCoordinatorResponse response;
    response.node_id = real;
    response.port = 9090 + real;
    lingering_.Pass(At(second), group, &response);
    return response.port;
  }

  LingeringBrokers lingering_;
};

TEST_F(LingeringBrokersTest, ACrashedBrokerKeepsItsRolesUntilItsTimeIsOver) {
  Metadata(1, /*leader=*/1);
  CoordinatorPort(1, "billing", 1);
  lingering_.Add(1, At(10));
  for (const int second : {2, 9}) {
    const kafka::MetadataResponse stale = Metadata(second, /*leader=*/2);
    EXPECT_EQ(stale.brokers.size(), 2U);
    EXPECT_EQ(stale.topics[0].partitions[0].leader_id, 1);
    EXPECT_EQ(CoordinatorPort(second, "billing", 2), 9091);
    EXPECT_EQ(CoordinatorPort(second, "another", 2), 9092);
  }
  const kafka::MetadataResponse fresh = Metadata(10, /*leader=*/2);
  EXPECT_EQ(fresh.brokers.size(), 1U);
  EXPECT_EQ(fresh.topics[0].partitions[0].leader_id, 2);
  EXPECT_EQ(CoordinatorPort(10, "billing", 2), 9092);
}

TEST_F(LingeringBrokersTest, WritesWaitOnlyWhereItHasAReplica) {
  Metadata(1, /*leader=*/1);
  lingering_.Add(1, At(10));
  EXPECT_EQ(lingering_.AcknowledgementTime({"t", 0}), At(10));
  EXPECT_LT(lingering_.AcknowledgementTime({"t", 1}), At(1));
}

}  // namespace
}  // namespace quorate::chaos
