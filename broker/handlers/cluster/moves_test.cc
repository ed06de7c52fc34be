// The calls of people who move partitions.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/handlers/handler_fixture.h"
#include "proto/kafka/messages/alter_partition_reassignments.h"
#include "proto/kafka/messages/alter_replica_log_dirs.h"
#include "proto/kafka/messages/change_broker.h"
#include "proto/kafka/messages/describe_log_dirs.h"
#include "proto/kafka/messages/list_partition_reassignments.h"
#include "proto/kafka/messages/update_features.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::KafkaError;

class MovesTest : public HandlerFixture {
 protected:
  MovesTest() {
    ServeAll(registry, parts);
    SetImage(BaseRecords());
  }
};

TEST_F(MovesTest, NoReplicasCancelAndAnEmptyListIsATarget) {
  kafka::AlterPartitionReassignmentsRequest request;
  request.allow_replication_factor_change = false;
  request.topics = {{"orders", {{0, std::nullopt}, {1, std::vector<int32_t>()}}}};
  const auto exchange = Send(request, 1);
  pb::ListMovesResponse committed;
  committed.set_log_index(2);
  rpc.Answer("Controller.ListMoves", committed);
  loop.Run();
  const auto forwarded = rpc.RequestOf<pb::MovePartitionsRequest>("Controller.MovePartitions");
  EXPECT_EQ(forwarded.log_index(), 2);
  EXPECT_TRUE(forwarded.keep_replication_factor());
  EXPECT_FALSE(forwarded.topics(0).partitions(0).has_target());
  EXPECT_TRUE(forwarded.topics(0).partitions(1).has_target());
  pb::MovePartitionsResponse answer;
  answer.mutable_header()->set_error(Code(KafkaError::kPolicyViolation));
  rpc.Answer("Controller.MovePartitions", answer);
  const auto response = Answer<kafka::AlterPartitionReassignmentsResponse>(*exchange, 1);
  EXPECT_EQ(response.error_code, Code(KafkaError::kPolicyViolation));
  EXPECT_EQ(response.responses.at(0).partitions.at(1).error_code, response.error_code);
}

TEST_F(MovesTest, AListWaitsForWhatTheControllerHasCommitted) {
  std::vector<std::string> records = BaseRecords();
  records.push_back(quorate::testing::MoveRecord(OrdersId(), 1, {1, 2, 3}, {1}, {3}));
  const auto exchange = Send(kafka::ListPartitionReassignmentsRequest(), 0);
  pb::ListMovesResponse answer;
  answer.set_log_index(static_cast<int64_t>(records.size()));
  rpc.Answer("Controller.ListMoves", answer);
  EXPECT_FALSE(exchange->answered);
  SetImage(records);
  loop.Run();
  const auto response = Answer<kafka::ListPartitionReassignmentsResponse>(*exchange, 0);
  ASSERT_EQ(response.topics.at(0).partitions.size(), 1u);
  const auto& move = response.topics[0].partitions[0];
  EXPECT_EQ(move.partition_index, 1);
  EXPECT_EQ(move.adding_replicas, std::vector{1});
  EXPECT_EQ(move.removing_replicas, std::vector{3});
}

TEST_F(MovesTest, EachDirectoryTellsItsReplicasOrThatItHasFailed) {
  replicas.directories = {
      {"/a", false, 100, 40, {{Orders(0), "orders", 7}, {Orders(1), "orders", 9}}}, {"/b", true}};
  kafka::DescribeLogDirsRequest request;
  request.topics = {{"orders", {0}}, {"absent", {0}}};
  const auto response = Call<kafka::DescribeLogDirsResponse>(request, 4);
  EXPECT_EQ(replicas.described, std::set{Orders(0)});
  EXPECT_EQ(response.results.at(0).usable_bytes, 40);
  EXPECT_EQ(response.results[0].topics.at(0).partitions.at(1).partition_size, 9);
  EXPECT_EQ(response.results.at(1).error_code, Code(KafkaError::kKafkaStorageError));
  SetAcls({});
  EXPECT_TRUE(Call<kafka::DescribeLogDirsResponse>(request, 2).results.empty());
}

TEST_F(MovesTest, ABrokerIsUnregisteredOnlyByKafkasOwnCall) {
  kafka::ChangeBrokerRequest request;
  request.change = pb::ChangeBrokerRequest::UNREGISTER;
  Send(request, 0);
  EXPECT_EQ(rpc.RequestOf<pb::ChangeBrokerRequest>("Controller.ChangeBroker").change(),
            pb::ChangeBrokerRequest::UNKNOWN);
}

TEST_F(MovesTest, EachVersionAsksForADowngradeInItsOwnWay) {
  kafka::UpdateFeaturesRequest request;
  request.feature_updates = {
      {"transaction.version", 1, /*allow_downgrade=*/true, /*upgrade_type=*/2}};
  for (const int16_t version : {0, 1}) {
    const auto exchange = Send(request, version);
    EXPECT_TRUE(rpc.RequestOf<pb::UpdateFeaturesRequest>("Controller.UpdateFeatures")
                    .updates(0)
                    .may_lower());
    rpc.Answer("Controller.UpdateFeatures", pb::UpdateFeaturesResponse());
    EXPECT_EQ(Answer<kafka::UpdateFeaturesResponse>(*exchange, version).results.size(), 1u);
  }
}

TEST_F(MovesTest, OfTwoDirectoriesForAReplicaTheLaterOneCounts) {
  kafka::AlterReplicaLogDirsRequest request;
  request.dirs = {{"/a", {{"orders", {0, 1}}}}, {"/b", {{"orders", {1}}}}};
  const auto response = Call<kafka::AlterReplicaLogDirsResponse>(request, 2);
  EXPECT_EQ(response.results.at(0).partitions.size(), 2u);
  EXPECT_EQ(replicas.wanted_directories,
            (std::map<TopicPartition, std::string>{{Orders(0), "/a"}, {Orders(1), "/b"}}));
}

}  // namespace
}  // namespace quorate
