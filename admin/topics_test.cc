#include "admin/topics.h"

#include <gtest/gtest.h>

#include <atomic>
#include <memory>
#include <optional>
#include <string>

#include "admin/configs.h"
#include "client/blocking/admin_client.h"
#include "client/blocking/testing/answering_broker.h"
#include "proto/kafka/messages/describe_configs.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr int kTimeoutMs = 20'000;

class TopicProbeTest : public testing::Test {
 protected:
  void SetUp() override {
    auto connected = AdminClient::Connect(broker.access(), kTimeoutMs);
    ASSERT_TRUE(connected.ok()) << connected.status();
    client = *std::move(connected);
  }

  static kafka::MetadataResponse Topic(KafkaError error) {
    kafka::MetadataResponse response;
    auto& topic = response.topics.emplace_back();
    topic.name = "orders";
    topic.error_code = Code(error);
    return response;
  }
  void SayTopic(KafkaError error) { broker.Say<kafka::MetadataRequest>(Topic(error)); }
  absl::Status Probe(bool create) { return ProbeTopic(*client, "orders", create); }

  AnsweringBroker broker;
  std::unique_ptr<AdminClient> client;
};

TEST_F(TopicProbeTest, IsContentWithATopicThatIsThereOrHasNoLeaderYet) {
  for (const KafkaError error : {KafkaError::kNone, KafkaError::kLeaderNotAvailable}) {
    SayTopic(error);
    EXPECT_TRUE(Probe(/*create=*/false).ok());
  }
}

TEST_F(TopicProbeTest, SaysThatThereIsNoTopicAndMakesNone) {
  SayTopic(KafkaError::kUnknownTopicOrPartition);
  EXPECT_EQ(kafka::CarriedError(Probe(/*create=*/false)), KafkaError::kUnknownTopicOrPartition);
  const auto asked = broker.Asked<kafka::MetadataRequest>();
  ASSERT_EQ(asked.size(), 1u);
  EXPECT_FALSE(asked[0].allow_auto_topic_creation);
  EXPECT_EQ(asked[0].topics.value().at(0).name, "orders");
}

TEST_F(TopicProbeTest, WaitsForATopicThatTheBrokerMakes) {
  const auto answers = std::make_shared<std::atomic<int>>(0);
  broker.On<kafka::MetadataRequest>([answers](const kafka::MetadataRequest& request) {
    EXPECT_TRUE(request.allow_auto_topic_creation);
    return Topic(++*answers < 3 ? KafkaError::kUnknownTopicOrPartition : KafkaError::kNone);
  });
  EXPECT_TRUE(Probe(/*create=*/true).ok());
  EXPECT_EQ(*answers, 3);
}

TEST_F(TopicProbeTest, GivesUpAtOnceOnWhatWaitingDoesNotMend) {
  SayTopic(KafkaError::kInvalidTopicException);
  EXPECT_EQ(kafka::CarriedError(Probe(/*create=*/true)), KafkaError::kInvalidTopicException);
  EXPECT_EQ(broker.Asked<kafka::MetadataRequest>().size(), 1u);
}

TEST_F(TopicProbeTest, TakesNoAnswerWithoutTheTopic) {
  broker.Say<kafka::MetadataRequest>({});
  EXPECT_FALSE(Probe(/*create=*/false).ok());
}

TEST_F(TopicProbeTest, ReadsTheLongestMessageOfATopic) {
  kafka::DescribeConfigsResponse response;
  auto& result = response.results.emplace_back();
  result.configs.emplace_back().name = "cleanup.policy";
  auto& limit = result.configs.emplace_back();
  limit.name = "max.message.bytes";
  limit.value = "2000";
  broker.Say<kafka::DescribeConfigsRequest>(response);
  EXPECT_EQ(TopicConfigValue(*client, "orders", "max.message.bytes"), "2000");
  const auto asked = broker.Asked<kafka::DescribeConfigsRequest>();
  ASSERT_EQ(asked.size(), 1u);
  EXPECT_EQ(asked[0].resources.at(0).resource_name, "orders");
}

TEST_F(TopicProbeTest, KnowsNoLongestMessageIfTheBrokerDoesNotTell) {
  broker.Say<kafka::DescribeConfigsRequest>({});
  EXPECT_EQ(TopicConfigValue(*client, "orders", "max.message.bytes"), std::nullopt);
  broker.SayBytes<kafka::DescribeConfigsRequest>("");
  EXPECT_EQ(TopicConfigValue(*client, "orders", "max.message.bytes"), std::nullopt);
}

TEST_F(TopicProbeTest, DescribeJoinsThePagesOfALargeTopic) {
  broker.On<kafka::DescribeTopicPartitionsRequest>([](const auto& request) {
    kafka::DescribeTopicPartitionsResponse page;
    const int32_t index = request.cursor ? request.cursor->partition_index : 0;
    page.topics.emplace_back().partitions.emplace_back().partition_index = index;
    if (index < 2) page.next_cursor = {"orders", index + 1};
    return page;
  });
  const TopicDescription topic = *DescribeTopic(*client, "orders");
  ASSERT_EQ(topic.partitions.size(), 3u);
  EXPECT_EQ(topic.partitions[2].partition_index, 2);
}

TEST_F(TopicProbeTest, CreatePassesTheTimeoutAndReturnsTheBrokersReason) {
  kafka::CreateTopicsResponse response;
  response.topics.emplace_back().error_code = Code(KafkaError::kInvalidPartitions);
  response.topics[0].error_message = "too many";
  broker.Say<kafka::CreateTopicsRequest>(response);
  EXPECT_EQ(CreateTopic(*client, {}, /*dry_run=*/true).status(),
            kafka::KafkaStatus(KafkaError::kInvalidPartitions, "too many"));
  EXPECT_TRUE(broker.Asked<kafka::CreateTopicsRequest>().at(0).validate_only);
  EXPECT_EQ(broker.Asked<kafka::CreateTopicsRequest>().at(0).timeout_ms, kTimeoutMs);
}

}  // namespace
}  // namespace quorate
