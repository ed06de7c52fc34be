// Rights to change something, where the table of rights_test.cc does not tell everything: one of
// several is enough, or the answer says more than yes or no.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/handlers/coordinators_fixture.h"
#include "proto/kafka/messages/alter_user_scram_credentials.h"
#include "proto/kafka/messages/ask_node.h"
#include "proto/kafka/messages/create_acls.h"
#include "proto/kafka/messages/create_topics.h"
#include "proto/kafka/messages/delete_acls.h"
#include "proto/kafka/messages/delete_topics.h"
#include "proto/kafka/messages/init_producer_id.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/messages/produce.h"
#include "proto/kafka/messages/restore_topics.h"
#include "proto/quorate/controller.pb.h"
#include "proto/quorate/question.pb.h"
#include "storage/records/record_batch_builder.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using quorate::testing::TestUuid;
using enum AclOperation;
using enum ResourceType;

class RightsToChangeTest : public CoordinatorsFixture {
 protected:
  RightsToChangeTest() {
    principal = "User:alice";
    SetOffsetsTopic();
  }
  Acl AllowCluster(AclOperation operation) const {
    return Allow(operation, kCluster, std::string(kClusterName));
  }

  KafkaError Produce(const std::optional<std::string>& transactional_id, bool transactional) {
    BatchOptions options;
    options.producer_id = ProducerId(7);
    options.producer_epoch = ProducerEpoch(0);
    options.base_sequence = 0;
    options.transactional = transactional;
    RecordBatchBuilder builder(options);
    builder.Add(1000, "key", "value");
    kafka::ProduceRequest request;
    request.transactional_id = transactional_id;
    request.acks = -1;
    auto& topic = request.topic_data.emplace_back();
    topic.name = "orders";
    topic.partition_data.emplace_back().records =
        kafka::Records(SharedBytes::FromString(builder.Build()));
    const auto exchange = Send(request, 9);
    if (!exchange->answered) return KafkaError::kNone;
    return kafka::ErrorFromCode(Answer<kafka::ProduceResponse>(*exchange, 9)
                                    .responses.at(0)
                                    .partition_responses.at(0)
                                    .error_code);
  }
  kafka::DeleteTopicsResponse::DeletableTopicResult Delete(const std::optional<std::string>& name,
                                                           const Uuid& id) {
    kafka::DeleteTopicsRequest request;
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    topic.topic_id = id;
    return Call<kafka::DeleteTopicsResponse>(request, 6).responses.at(0);
  }
  KafkaError Ask(const pb::NodeQuestion& question) {
    kafka::AskNodeRequest request;
    request.question = SharedBytes::FromString(question.SerializeAsString());
    return kafka::ErrorFromCode(Call<kafka::AskNodeResponse>(request, 0).error_code);
  }
};

// CVE-2018-17196.
TEST_F(RightsToChangeTest, TheBatchesSayWhetherAProducerNeedsItsTransactionalId) {
  constexpr KafkaError kRefused = KafkaError::kTransactionalIdAuthorizationFailed;
  SetAcls({Allow(kWrite, kTopic, "orders")});
  EXPECT_EQ(Produce("writer", true), kRefused);
  EXPECT_EQ(Produce(std::nullopt, true), kRefused);
  EXPECT_TRUE(replicas.appends.empty());
  EXPECT_EQ(Produce("writer", false), KafkaError::kNone);
  EXPECT_EQ(replicas.appends.size(), 1u);
}

TEST_F(RightsToChangeTest, APartitionThatMayNotBeWrittenLeavesTheOthersAlone) {
  SetAcls({Allow(kWrite, kTopic, "orders")});
  kafka::ProduceRequest request;
  request.acks = -1;
  for (const char* name : {"__consumer_offsets", "orders"}) {
    auto& topic = request.topic_data.emplace_back();
    topic.name = name;
    topic.partition_data.emplace_back().records = kafka::Records(SharedBytes::Copy("batch"));
  }
  const auto exchange = Send(request, 9);
  ASSERT_EQ(replicas.appends.size(), 1u);
  replicas.appends[0].second(AppendOutcome());
  const auto response = Answer<kafka::ProduceResponse>(*exchange, 9);
  EXPECT_EQ(response.responses[0].partition_responses[0].error_code,
            Code(KafkaError::kTopicAuthorizationFailed));
  EXPECT_EQ(response.responses[1].partition_responses[0].error_code, 0);
}

TEST_F(RightsToChangeTest, ATopicIsMadeForWhoMayCreateItOrAnyTopic) {
  kafka::MetadataRequest request;
  request.topics.emplace().emplace_back().name = "fresh";
  request.allow_auto_topic_creation = true;
  const Acl describe = Allow(kDescribe, kTopic, "fresh");
  for (const std::vector<Acl>& acls :
       {std::vector<Acl>(), {describe}, {Allow(kCreate, kTopic, "fresh")}}) {
    SetAcls(acls);
    EXPECT_EQ(Call<kafka::MetadataResponse>(request, 9).topics[0].error_code,
              Code(KafkaError::kTopicAuthorizationFailed));
  }
  EXPECT_EQ(rpc.made["Controller.CreateTopics"], 0);
  SetAcls({describe, Allow(kCreate, kTopic, "fresh")});
  EXPECT_FALSE(Send(request, 9)->answered);
  SetAcls({describe, AllowCluster(kCreate)});
  EXPECT_FALSE(Send(request, 9)->answered);
}

TEST_F(RightsToChangeTest, WhoCreatesATopicSeesItsSettingsOnlyByAnotherRight) {
  kafka::CreateTopicsRequest request;
  request.topics.emplace_back().name = "fresh";
  const auto create = [&] {
    const auto exchange = Send(request, 7);
    pb::CreateTopicsResponse answer;
    answer.add_topics()->set_name("fresh");
    answer.mutable_topics(0)->set_partitions(2);
    rpc.Answer("Controller.CreateTopics", answer);
    return Answer<kafka::CreateTopicsResponse>(*exchange, 7).topics.at(0);
  };
  SetAcls({AllowCluster(kCreate)});
  auto topic = create();
  EXPECT_EQ(topic.error_code, 0);
  EXPECT_EQ(topic.topic_config_error_code, Code(KafkaError::kTopicAuthorizationFailed));
  EXPECT_EQ(topic.num_partitions, -1);
  EXPECT_TRUE(topic.configs->empty());
  SetAcls({AllowCluster(kCreate), Allow(kDescribeConfigs, kTopic, "fresh")});
  topic = create();
  EXPECT_EQ(topic.topic_config_error_code, 0);
  EXPECT_EQ(topic.num_partitions, 2);
  EXPECT_FALSE(topic.configs->empty());
}

TEST_F(RightsToChangeTest, WhoMayNotDeleteATopicHearsItsNameIfItMayDescribeIt) {
  SetAcls({});
  EXPECT_FALSE(Delete(std::nullopt, OrdersId()).name.has_value());
  SetAcls({Allow(kDescribe, kTopic, "*")});
  const auto refused = Delete(std::nullopt, OrdersId());
  EXPECT_EQ(refused.error_code, Code(KafkaError::kTopicAuthorizationFailed));
  EXPECT_EQ(refused.name, "orders");
  EXPECT_EQ(Delete("absent", Uuid()).error_code, Code(KafkaError::kUnknownTopicOrPartition));
  EXPECT_EQ(Delete(std::nullopt, TestUuid(99)).error_code, Code(KafkaError::kUnknownTopicId));
}

TEST_F(RightsToChangeTest, WhoMayDoAllWithTheClusterMayDeleteAnyTopic) {
  SetAcls({AllowCluster(kAll)});
  kafka::DeleteTopicsRequest request;
  request.topics.emplace_back().name = "orders";
  Send(request, 6);
  EXPECT_EQ(rpc.made["Controller.DeleteTopics"], 1);
}

TEST_F(RightsToChangeTest, ADeletedTopicComesBackForWhoMayCreateOneOfItsName) {
  auto records = BaseRecords();
  records.push_back(quorate::testing::DeletedTopicRecord("old", TestUuid(5)));
  records.push_back(quorate::testing::DeletedTopicRecord("older", TestUuid(6)));
  SetImage(records);
  SetAcls({Allow(kCreate, kTopic, "old")});
  kafka::RestoreTopicsRequest request;
  for (const int id : {6, 5, 7}) request.topics.emplace_back().topic_id = TestUuid(id);
  const auto exchange = Send(request, 0);
  const auto forwarded = rpc.RequestOf<pb::RestoreTopicsRequest>("Controller.RestoreTopics");
  ASSERT_EQ(forwarded.topics_size(), 1);
  EXPECT_EQ(forwarded.topics(0).topic_id(), TestUuid(5).ToBytes());
  pb::RestoreTopicsResponse answer;
  answer.add_topics()->set_name("old");
  rpc.Answer("Controller.RestoreTopics", answer);  // the rehearsal
  rpc.Answer("Controller.RestoreTopics", answer);
  const auto response = Answer<kafka::RestoreTopicsResponse>(*exchange, 0);
  EXPECT_EQ(response.topics[0].error_code, Code(KafkaError::kTopicAuthorizationFailed));
  EXPECT_FALSE(response.topics[0].name.has_value());
  EXPECT_EQ(response.topics[1].error_code, 0);
  EXPECT_EQ(response.topics[1].name, "old");
  EXPECT_EQ(response.topics[2].error_code, Code(KafkaError::kUnknownTopicId));
}

TEST_F(RightsToChangeTest, ANewerTopicGivesWayOnlyForWhoMayDeleteIt) {
  auto records = BaseRecords();
  records.push_back(quorate::testing::DeletedTopicRecord("orders", TestUuid(5)));
  SetImage(records);
  kafka::RestoreTopicsRequest request;
  request.topics.emplace_back().topic_id = TestUuid(5);
  SetAcls({AllowCluster(kCreate)});
  EXPECT_EQ(Call<kafka::RestoreTopicsResponse>(request, 0).topics[0].error_code,
            Code(KafkaError::kTopicAuthorizationFailed));
  SetAcls({AllowCluster(kCreate), Allow(kDelete, kTopic, "orders")});
  Send(request, 0);
  EXPECT_EQ(rpc.made["Controller.RestoreTopics"], 1);
}

// KIP-679.
TEST_F(RightsToChangeTest, WhoMayWriteToAnyTopicMayDoSoIdempotently) {
  kafka::InitProducerIdRequest request;
  request.transactional_id.reset();
  SetAcls({Allow(kRead, kTopic, "orders")});
  EXPECT_EQ(Call<kafka::InitProducerIdResponse>(request, 4).error_code,
            Code(KafkaError::kClusterAuthorizationFailed));
  SetAcls({Allow(kWrite, kTopic, "orders")});
  EXPECT_FALSE(Send(request, 4)->answered);  // an id is on its way
  SetAcls({AllowCluster(kIdempotentWrite)});
  EXPECT_FALSE(Send(request, 4)->answered);
}

TEST_F(RightsToChangeTest, WhoMayNotChangeAclsOrUsersIsToldSoInWords) {
  SetAcls({});
  const std::string words(Message(KafkaError::kClusterAuthorizationFailed));
  kafka::CreateAclsRequest create;
  create.creations.emplace_back();
  EXPECT_EQ(Call<kafka::CreateAclsResponse>(create, 3).results.at(0).error_message, words);
  kafka::DeleteAclsRequest remove;
  remove.filters.emplace_back();
  EXPECT_EQ(Call<kafka::DeleteAclsResponse>(remove, 3).filter_results.at(0).error_message, words);
  kafka::AlterUserScramCredentialsRequest alter;
  alter.deletions.push_back({"bob", 1});
  EXPECT_EQ(Call<kafka::AlterUserScramCredentialsResponse>(alter, 0).results.at(0).error_message,
            words);
}

TEST_F(RightsToChangeTest, AFilterThatFoundItsAclsHasNoMessage) {
  SetAcls({AllowCluster(kAlter)});
  kafka::DeleteAclsRequest request;
  auto& filter = request.filters.emplace_back();
  filter.resource_type_filter = filter.pattern_type_filter = 1;  // any
  filter.operation = filter.permission_type = 1;
  const auto exchange = Send(request, 3);
  pb::AlterAclsResponse answer;
  answer.add_removed();
  rpc.Answer("Controller.AlterAcls", answer);
  const auto result = Answer<kafka::DeleteAclsResponse>(*exchange, 3).filter_results.at(0);
  EXPECT_EQ(result.error_code, 0);
  EXPECT_FALSE(result.error_message.has_value());
}

TEST_F(RightsToChangeTest, WhatANodeIsAskedNeedsTheRightToWhatItTells) {
  // The node of this test tells nothing about itself.
  constexpr KafkaError kAllowed = KafkaError::kUnsupportedVersion;
  constexpr KafkaError kRefused = KafkaError::kClusterAuthorizationFailed;
  pb::NodeQuestion events;
  events.mutable_read_events();
  pb::NodeQuestion files;
  files.mutable_read_metadata_file();
  pb::NodeQuestion syncs;
  syncs.mutable_measure_syncs();
  SetAcls({});
  EXPECT_EQ(Ask(events), kRefused);
  SetAcls({AllowCluster(kDescribe)});
  EXPECT_EQ(Ask(events), kAllowed);
  EXPECT_EQ(Ask(files), kRefused);
  EXPECT_EQ(Ask(syncs), kRefused);
  SetAcls({AllowCluster(kDescribe), AllowCluster(kDescribeConfigs)});
  EXPECT_EQ(Ask(files), kAllowed);
  SetAcls({AllowCluster(kAlter)});
  EXPECT_EQ(Ask(syncs), kAllowed);
  // Another node may know what is unknown here.
  events.GetReflection()->MutableUnknownFields(&events)->AddVarint(99, 1);
  EXPECT_EQ(Ask(events), kRefused);
}

}  // namespace
}  // namespace quorate
