#include "admin/group_changes.h"

#include <gtest/gtest.h>

#include <atomic>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "client/blocking/blocking_brokers.h"
#include "client/blocking/testing/answering_broker.h"
#include "proto/kafka/messages/api_versions.h"
#include "proto/kafka/messages/delete_groups.h"
#include "proto/kafka/messages/find_coordinator.h"
#include "proto/kafka/messages/offset_commit.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr int kTimeoutMs = 20'000;
constexpr char kGroup[] = "billing";

// Two brokers, 1 and 2; the second coordinates the group.
class GroupChangesTest : public testing::Test {
 protected:
  void SetUp() override { first.Say<kafka::FindCoordinatorRequest>(Found(KafkaError::kNone)); }

  static kafka::FindCoordinatorResponse Found(KafkaError error) {
    kafka::FindCoordinatorResponse response;
    auto& coordinator = response.coordinators.emplace_back();
    coordinator.key = kGroup;
    coordinator.node_id = error == KafkaError::kNone ? 2 : -1;
    coordinator.error_code = Code(error);
    return response;
  }
  static kafka::DeleteGroupsResponse Deleted(KafkaError error) {
    kafka::DeleteGroupsResponse response;
    response.results.emplace_back().error_code = Code(error);
    return response;
  }
  // For "orders": partition and error.
  static kafka::OffsetCommitResponse Committed(
      const std::vector<std::pair<int32_t, KafkaError>>& partitions) {
    kafka::OffsetCommitResponse response;
    auto& topic = response.topics.emplace_back();
    topic.name = "orders";
    for (const auto& [number, error] : partitions) {
      auto& partition = topic.partitions.emplace_back();
      partition.partition_index = number;
      partition.error_code = Code(error);
    }
    return response;
  }
  BlockingBrokers Clients(int timeout_ms = kTimeoutMs) const {
    return BlockingBrokers(ClusterAccess::WithoutLogin(""),
                           {{1, first.address()}, {2, second.address()}}, timeout_ms);
  }

  AnsweringBroker first;
  AnsweringBroker second;
};

TEST_F(GroupChangesTest, AnOlderCoordinatorGetsTheVersionThatItServes) {
  kafka::DeleteGroupsResponse response = Deleted(KafkaError::kNone);
  response.results[0].error_message = "only version 3 has this";
  second.Say<kafka::DeleteGroupsRequest>(response);
  for (const int highest : {2, 3}) {
    kafka::ApiVersionsResponse apis;
    apis.api_keys.push_back(
        {kafka::DeleteGroupsRequest::kApiKey, 0, static_cast<int16_t>(highest)});
    second.Say<kafka::ApiVersionsRequest>(apis);
    BlockingBrokers clients = Clients();
    const auto got = clients.At(2).Send(kafka::DeleteGroupsRequest());
    ASSERT_TRUE(got.ok()) << got.status();
    EXPECT_EQ(got->results.at(0).error_message.has_value(), highest == 3);
  }
}

TEST_F(GroupChangesTest, CommitsOffsetsAtTheCoordinator) {
  second.Say<kafka::OffsetCommitRequest>(Committed({{0, KafkaError::kNone}}));
  BlockingBrokers clients = Clients();
  const absl::Status status =
      CommitOffsets(clients, kGroup, {{{"orders", 0}, 5}, {{"orders", 1}, 0}, {{"refunds", 3}, 7}});
  EXPECT_TRUE(status.ok()) << status;
  EXPECT_TRUE(first.Asked<kafka::OffsetCommitRequest>().empty());
  const auto asked = second.Asked<kafka::OffsetCommitRequest>();
  ASSERT_EQ(asked.size(), 1u);
  EXPECT_EQ(asked[0].group_id, kGroup);
  ASSERT_EQ(asked[0].topics.size(), 2u);
  EXPECT_EQ(asked[0].topics[0].name, "orders");
  ASSERT_EQ(asked[0].topics[0].partitions.size(), 2u);
  EXPECT_EQ(asked[0].topics[0].partitions[0].committed_offset, 5);
  EXPECT_EQ(asked[0].topics[1].partitions.at(0).partition_index, 3);
}

TEST_F(GroupChangesTest, NamesTheFirstPartitionThatIsRefused) {
  second.Say<kafka::OffsetCommitRequest>(Committed({{0, KafkaError::kNone},
                                                    {1, KafkaError::kUnknownTopicOrPartition},
                                                    {2, KafkaError::kTopicAuthorizationFailed}}));
  BlockingBrokers clients = Clients();
  const absl::Status status = CommitOffsets(clients, kGroup, {{{"orders", 0}, 5}});
  EXPECT_EQ(kafka::CarriedError(status), KafkaError::kUnknownTopicOrPartition);
  EXPECT_TRUE(absl::StartsWith(status.message(), "orders/1: ")) << status;
}

TEST_F(GroupChangesTest, WaitsUntilTheCoordinatorKnowsANewTopic) {
  std::atomic<int> calls = 0;
  second.On<kafka::OffsetCommitRequest>([&calls](const auto&) {
    return Committed({{0, ++calls < 3 ? KafkaError::kUnknownTopicOrPartition : KafkaError::kNone}});
  });
  BlockingBrokers clients = Clients();
  EXPECT_EQ(CommitOffsets(clients, kGroup, {{{"orders", 0}, 5}}), absl::OkStatus());
}

TEST_F(GroupChangesTest, SaysThatAGroupWithMembersKeepsItsOffsets) {
  second.Say<kafka::OffsetCommitRequest>(Committed({{0, KafkaError::kUnknownMemberId}}));
  BlockingBrokers clients = Clients();
  EXPECT_EQ(kafka::CarriedError(CommitOffsets(clients, kGroup, {{{"orders", 0}, 5}})),
            KafkaError::kUnknownMemberId);
}

TEST_F(GroupChangesTest, DeletesAGroupOrSaysWhyNot) {
  BlockingBrokers clients = Clients();
  second.Say<kafka::DeleteGroupsRequest>(Deleted(KafkaError::kNone));
  EXPECT_TRUE(DeleteGroup(clients, kGroup).ok());
  for (const KafkaError error : {KafkaError::kNonEmptyGroup, KafkaError::kGroupIdNotFound}) {
    second.Say<kafka::DeleteGroupsRequest>(Deleted(error));
    EXPECT_EQ(kafka::CarriedError(DeleteGroup(clients, kGroup)), error);
  }
  EXPECT_EQ(second.Asked<kafka::DeleteGroupsRequest>().size(), 3u);
  EXPECT_EQ(second.Asked<kafka::DeleteGroupsRequest>()[0].groups_names,
            std::vector<std::string>{kGroup});
}

TEST_F(GroupChangesTest, WaitsForACoordinatorThatStartsOrMoves) {
  std::atomic<int> searches = 0;
  first.On<kafka::FindCoordinatorRequest>([&searches](const auto&) {
    return Found(++searches == 1 ? KafkaError::kCoordinatorNotAvailable : KafkaError::kNone);
  });
  std::atomic<int> changes = 0;
  second.On<kafka::DeleteGroupsRequest>([&changes](const auto&) {
    const int change = ++changes;
    return Deleted(change == 1   ? KafkaError::kNotCoordinator
                   : change == 2 ? KafkaError::kCoordinatorLoadInProgress
                                 : KafkaError::kNone);
  });
  BlockingBrokers clients = Clients();
  const absl::Status status = DeleteGroup(clients, kGroup);
  EXPECT_TRUE(status.ok()) << status;
  EXPECT_EQ(searches, 4);
  EXPECT_EQ(changes, 3);
}

TEST_F(GroupChangesTest, GivesUpOnACoordinatorThatDoesNotCome) {
  first.Say<kafka::FindCoordinatorRequest>(Found(KafkaError::kCoordinatorNotAvailable));
  BlockingBrokers clients = Clients(/*timeout_ms=*/300);
  EXPECT_EQ(kafka::CarriedError(DeleteGroup(clients, kGroup)),
            KafkaError::kCoordinatorNotAvailable);
  EXPECT_GT(first.Asked<kafka::FindCoordinatorRequest>().size(), 1u);
}

}  // namespace
}  // namespace quorate
