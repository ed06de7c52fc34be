#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "broker/handlers/coordinators_fixture.h"
#include "metadata/kinds.h"
#include "proto/kafka/messages/alter_share_group_offsets.h"
#include "proto/kafka/messages/delete_groups.h"
#include "proto/kafka/messages/describe_share_group_offsets.h"
#include "proto/kafka/messages/share_fetch.h"
#include "proto/kafka/messages/share_group_heartbeat.h"
#include "proto/kafka/messages/streams_group_heartbeat.h"
#include "proto/kafka/response_to.h"

namespace quorate {
namespace {

using kafka::KafkaError;

class NewGroupTypesTest : public CoordinatorsFixture {
 protected:
  NewGroupTypesTest() {
    SetOffsetsTopic({testing::FeatureRecord(std::string(kMetadataLevelFeature), MetadataLevel())});
    share_log.Lead(kPartition, 0);
    replicas.log_end = Offset(100);
    loop.Run();
  }
  template <typename Request>
  kafka::ResponseTo<Request> Ask(const Request& request, int16_t version = Request::kMaxVersion) {
    const auto exchange = Send(request, version);
    loop.Run();
    return Answer<kafka::ResponseTo<Request>>(*exchange, version);
  }
  kafka::ShareGroupHeartbeatResponse Beat(int32_t epoch) {
    return Ask(kafka::ShareGroupHeartbeatRequest{.group_id = "g",
                                                 .member_id = "m",
                                                 .member_epoch = epoch,
                                                 .rack_id = {},
                                                 .subscribed_topic_names = {{"orders"}}});
  }
  KafkaError ResetTo(int64_t offset) {
    return kafka::ErrorFromCode(
        Ask(kafka::AlterShareGroupOffsetsRequest{"g", {{"orders", {{0, offset}}}}}).error_code);
  }
  int64_t StartOffset() {
    kafka::DescribeShareGroupOffsetsRequest request;
    request.groups.push_back({"g", {{{"orders", {0}}}}});
    return Ask(request, 0).groups.at(0).topics.at(0).partitions.at(0).start_offset;
  }
  kafka::ShareFetchRequest FetchOfOrders(int32_t epoch) {
    kafka::ShareFetchRequest request;
    request.group_id = "g";
    request.member_id = "m";
    request.share_session_epoch = epoch;
    request.max_records = 10;
    request.topics.push_back({OrdersId(), {{0, {}}}});
    return request;
  }
  kafka::StreamsGroupHeartbeatResponse Stream(const std::string& member, int32_t epoch,
                                              const std::vector<int32_t>& owned) {
    kafka::StreamsGroupHeartbeatRequest request;
    request.group_id = "g";
    request.member_id = member;
    request.member_epoch = epoch;
    request.process_id = member;
    request.rebalance_timeout_ms = 20'000;
    request.active_tasks = request.standby_tasks = request.warmup_tasks.emplace();
    if (!owned.empty()) request.active_tasks->push_back({"0", owned});
    if (epoch == 0) request.topology = {{0, {{"0", {"orders"}, {}, {}, {}, {}, {}}}}};
    return Ask(request);
  }
  void ExpectSameAfterReload() {
    const std::string before = groups->DumpForTest();
    log.Lead(kPartition, ++leader_epoch_);
    loop.Run();
    EXPECT_EQ(groups->DumpForTest(), before);
  }

  int leader_epoch_ = 0;
};

TEST_F(NewGroupTypesTest, APartitionIsAssignedOnlyAfterItsStateIsInitialised) {
  share_log.hold = true;
  int32_t epoch = Beat(0).member_epoch;
  const auto waiting = Beat(epoch);
  EXPECT_TRUE(waiting.assignment->topic_partitions.empty());
  EXPECT_LT(waiting.heartbeat_interval_ms, 1000);
  share_log.Release();
  loop.Run();
  const auto assigned = Beat(waiting.member_epoch);
  EXPECT_EQ(assigned.assignment->topic_partitions.at(0).partitions.size(), 2U);
  EXPECT_EQ(assigned.heartbeat_interval_ms, 5000);
  ExpectSameAfterReload();
  EXPECT_EQ(Stream("s", 0, {}).error_code, Code(KafkaError::kGroupIdNotFound));
}

TEST_F(NewGroupTypesTest, OnlyAnEmptyShareGroupIsResetAndItsDeletionDeletesItsState) {
  Beat(0);
  EXPECT_EQ(ResetTo(7), KafkaError::kNonEmptyGroup);
  Beat(-1);
  EXPECT_EQ(ResetTo(7), KafkaError::kNone);
  EXPECT_EQ(StartOffset(), 7);
  EXPECT_EQ(Ask(kafka::DeleteGroupsRequest{{"g"}}).results.at(0).error_code, 0);
  EXPECT_EQ(StartOffset(), -1);
  ExpectSameAfterReload();
  EXPECT_EQ(groups->DumpForTest(), "");
}

TEST_F(NewGroupTypesTest, AWaitingShareFetchLosesItsTopicWithTheAcl) {
  ResetTo(7);
  const Acl on_group = Allow(AclOperation::kRead, ResourceType::kGroup, "g");
  SetAcls({on_group, Allow(AclOperation::kRead, ResourceType::kTopic, "orders")});
  kafka::ShareFetchRequest request = FetchOfOrders(0);
  request.max_wait_ms = 500;
  const auto exchange = Send(request, 2);
  loop.Run();
  EXPECT_EQ(replicas.fetched.back().partitions.at(0).fetch_offset, Offset(7));
  SetAcls({on_group});
  FetchResult read;
  read.partitions.emplace_back().partition = Orders(0);
  read.partitions[0].record_bytes = 100;
  replicas.parked.extract(replicas.parked.begin()).mapped()(read);
  EXPECT_EQ(
      Answer<kafka::ShareFetchResponse>(*exchange, 2).responses.at(0).partitions.at(0).error_code,
      Code(KafkaError::kTopicAuthorizationFailed));
}

TEST_F(NewGroupTypesTest, ACoordinatorThatCannotCommitConfirmsNoFetch) {
  ResetTo(7);
  const auto find = [this](int64_t bytes) {
    FetchResult read;
    read.partitions.emplace_back().partition = Orders(0);
    read.partitions[0].record_bytes = bytes;
    replicas.parked.extract(replicas.parked.begin()).mapped()(read);
    loop.Run();
  };
  kafka::ShareFetchRequest request = FetchOfOrders(0);
  request.max_wait_ms = 500;
  Send(request, 2);
  loop.Run();
  find(0);
  share_log.hold = true;
  request.share_session_epoch = 1;
  Send(request, 2);
  loop.Run();
  find(100);
  EXPECT_TRUE(replicas.parked.empty());
  share_log.Release();
  loop.Run();
  EXPECT_EQ(replicas.parked.size(), 1U);
}

TEST_F(NewGroupTypesTest, ShareSessionsCountTheirRequests) {
  const auto error_at = [this](int32_t epoch) {
    kafka::ShareFetchRequest request = FetchOfOrders(epoch);
    request.max_records = 0;
    return kafka::ErrorFromCode(Ask(request).error_code);
  };
  EXPECT_EQ(error_at(1), KafkaError::kShareSessionNotFound);
  EXPECT_EQ(error_at(0), KafkaError::kNone);
  EXPECT_EQ(error_at(2), KafkaError::kInvalidShareSessionEpoch);
  EXPECT_EQ(error_at(1), KafkaError::kNone);
  EXPECT_EQ(error_at(-1), KafkaError::kNone);
  EXPECT_EQ(error_at(2), KafkaError::kShareSessionNotFound);
}

TEST_F(NewGroupTypesTest, AStreamsTaskMovesOnlyAfterItsOwnerHasReleasedIt) {
  int32_t a = Stream("a", 0, {}).member_epoch;
  loop.Advance(std::chrono::seconds(3));
  const auto first = Stream("a", a, {});
  EXPECT_EQ(first.active_tasks->at(0).partitions, std::vector({0, 1}));
  a = first.member_epoch;
  int32_t b = Stream("b", 0, {}).member_epoch;
  loop.Advance(std::chrono::seconds(1));
  EXPECT_EQ(Stream("a", a, {0, 1}).active_tasks->at(0).partitions, std::vector({0}));
  ExpectSameAfterReload();
  const auto waiting = Stream("b", b, {});
  EXPECT_TRUE(waiting.active_tasks->empty());
  b = waiting.member_epoch;
  Stream("a", a, {0});
  EXPECT_EQ(Stream("b", b, {}).active_tasks->at(0).partitions, std::vector({1}));
}

}  // namespace
}  // namespace quorate
