#include "cli/topic/kafka_topic_view.h"

#include <cstdint>

#include "gtest/gtest.h"

namespace quorate {
namespace {

class KafkaTopicTextTest : public ::testing::Test {
 protected:
  KafkaTopicTextTest() {
    topic_.name = "t";
    auto& whole = topic_.partitions.emplace_back();
    whole.leader_id = 1;
    whole.replica_nodes = {1, 2};
    whole.isr_nodes = {1, 2};
    auto& halted = topic_.partitions.emplace_back();
    halted.partition_index = 1;
    halted.leader_id = -1;
    halted.replica_nodes = {2, 1};
    halted.eligible_leader_replicas = {{2}};
    halted.last_known_elr = {{1}};
    AddConfig("retention.ms", "5", 1);
    AddConfig("segment.bytes", "7", 4);
    AddConfig("flush.ms", "9", 5);
  }

  void AddConfig(const std::string& name, const std::string& value, int8_t source) {
    auto& config = configs_.emplace_back();
    config.name = name;
    config.value = value;
    config.config_source = source;
  }

  kafka::DescribeTopicPartitionsResponse::DescribeTopicPartitionsResponseTopic topic_;
  std::vector<kafka::DescribeConfigsResponse::DescribeConfigsResourceResult> configs_;
};

constexpr char kWhole[] =
    "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\tElr: \tLastKnownElr: \n";
constexpr char kHalted[] =
    "\tTopic: t\tPartition: 1\tLeader: none\tReplicas: 2,1\tIsr: \tElr: 2\tLastKnownElr: 1\n";

TEST_F(KafkaTopicTextTest, ATopicAndItsPartitionsAreLines) {
  EXPECT_EQ(KafkaTopicText(topic_, configs_, {}),
            "Topic: t\tTopicId: AAAAAAAAAAAAAAAAAAAAAA\tPartitionCount: 2\tReplicationFactor: 2\t"
            "Configs: retention.ms=5,segment.bytes=7\n" +
                std::string(kWhole) + kHalted);
}

TEST_F(KafkaTopicTextTest, FiltersLeaveThePartitionsInTrouble) {
  EXPECT_EQ(KafkaTopicText(topic_, configs_, {.under_replicated = true}), kHalted);
  EXPECT_EQ(KafkaTopicText(topic_, configs_, {.unavailable = true}), kHalted);
  topic_.partitions.pop_back();
  EXPECT_EQ(KafkaTopicText(topic_, configs_, {.unavailable = true}), "");
}

TEST_F(KafkaTopicTextTest, AReplicaThatIsBeingCopiedIsNoTrouble) {
  topic_.partitions.pop_back();
  topic_.partitions[0].replica_nodes = {1, 3, 2};
  ListedMoves moves;
  moves.Add("t", 0, {{3}, {2}});
  EXPECT_EQ(KafkaTopicText(topic_, {}, {}, moves),
            "Topic: t\tTopicId: AAAAAAAAAAAAAAAAAAAAAA\tPartitionCount: 1\tReplicationFactor: 2\t"
            "Configs: \n\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,3,2\tIsr: 1,2\t"
            "Adding Replicas: 3\tRemoving Replicas: 2\tElr: \tLastKnownElr: \n");
  EXPECT_EQ(KafkaTopicText(topic_, {}, {.under_replicated = true}, moves), "");
}

}  // namespace
}  // namespace quorate
