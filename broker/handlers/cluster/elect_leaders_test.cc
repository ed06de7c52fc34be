#include "proto/kafka/messages/elect_leaders.h"

#include <gtest/gtest.h>

#include "broker/handlers/handler_fixture.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::ElectLeadersRequest;
using kafka::ElectLeadersResponse;
using kafka::KafkaError;

class ElectLeadersTest : public HandlerFixture {
 protected:
  ElectLeadersTest() {
    ServeAll(registry, parts);
    SetImage(BaseRecords());
    request_.topic_partitions = {{"orders", {0, 1}}};
  }
  ElectLeadersRequest request_;
};

TEST_F(ElectLeadersTest, EachPartitionIsAnsweredAsTheControllerSays) {
  request_.election_type = 1;
  const auto exchange = Send(request_, 2);
  const auto forwarded = rpc.RequestOf<pb::ElectLeadersRequest>("Controller.ElectLeaders");
  EXPECT_TRUE(forwarded.unclean());
  EXPECT_FALSE(forwarded.all());
  EXPECT_EQ(forwarded.topics(0).partitions_size(), 2);
  pb::ElectLeadersResponse answer;
  auto* const topic = answer.add_topics();
  topic->set_name("orders");
  topic->add_partitions();
  auto* const second = topic->add_partitions();
  second->set_partition(1);
  second->set_error(Code(KafkaError::kElectionNotNeeded));
  rpc.Answer("Controller.ElectLeaders", answer);
  const auto response = Answer<ElectLeadersResponse>(*exchange, 2);
  const auto& results = response.replica_election_results.at(0).partition_result;
  EXPECT_EQ(results.at(0).error_code, 0);
  EXPECT_EQ(results.at(1).partition_id, 1);
  EXPECT_EQ(results.at(1).error_code, Code(KafkaError::kElectionNotNeeded));
}

TEST_F(ElectLeadersTest, WithoutPartitionsAllAreMeant) {
  request_.topic_partitions.reset();
  Send(request_, 2);
  EXPECT_TRUE(rpc.RequestOf<pb::ElectLeadersRequest>("Controller.ElectLeaders").all());
}

// Version 0 has no error of the whole call.
TEST_F(ElectLeadersTest, AnErrorOfTheCallIsThatOfEachPartition) {
  const auto exchange = Send(request_, 0);
  pb::ElectLeadersResponse answer;
  answer.mutable_header()->set_error(Code(KafkaError::kPolicyViolation));
  rpc.Answer("Controller.ElectLeaders", answer);
  const auto response = Answer<ElectLeadersResponse>(*exchange, 0);
  for (const auto& result : response.replica_election_results.at(0).partition_result) {
    EXPECT_EQ(result.error_code, Code(KafkaError::kPolicyViolation));
  }
}

TEST_F(ElectLeadersTest, AnUnknownKindOfElectionIsRefused) {
  request_.election_type = 2;
  EXPECT_EQ(Call<ElectLeadersResponse>(request_, 1).error_code, Code(KafkaError::kInvalidRequest));
  EXPECT_TRUE(rpc.calls.empty());
}

}  // namespace
}  // namespace quorate
