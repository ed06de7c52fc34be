#include "chaos/message_parts.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/random.h"
#include "base/uuid.h"
#include "proto/kafka/header.h"
#include "proto/kafka/messages/add_partitions_to_txn.h"
#include "proto/kafka/messages/find_coordinator.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/messages/offset_fetch.h"
#include "proto/kafka/messages/produce.h"
#include "proto/kafka/messages/share_acknowledge.h"

namespace quorate::chaos {
namespace {

using kafka::ApiKey;
using kafka::KafkaError;
using kafka::Reader;
using kafka::Tree;
using kafka::Writer;

template <typename Request>
Tree TreeOf(const Request& request, int16_t version) {
  Writer out;
  request.Encode(out, version);
  Reader in(SharedBytes::FromString(out.ToString()));
  return DecodeRequest(in, static_cast<ApiKey>(Request::kApiKey), version).value();
}

template <typename Response>
Response Typed(const Tree& tree, int16_t version) {
  Writer out;
  EncodeResponse(out, static_cast<ApiKey>(Response::kApiKey), version, tree);
  Reader in(SharedBytes::FromString(out.ToString()));
  return kafka::DecodeMessage<Response>(in, version).value();
}

bool All(const Call::Part&) { return true; }

kafka::ProduceRequest TwoTopics() {
  kafka::ProduceRequest request;
  request.transactional_id = "t";
  for (const char* name : {"orders", "payments"}) {
    auto& topic = request.topic_data.emplace_back();
    topic.name = name;
    for (const int32_t index : {0, 1}) topic.partition_data.emplace_back().index = index;
  }
  return request;
}

TEST(CallOf, NamesWhatRulesAskFor) {
  const Call produce = CallOf(ApiKey::kProduce, 9, TreeOf(TwoTopics(), 9), {});
  ASSERT_EQ(produce.parts.size(), 4u);
  EXPECT_EQ(produce.parts[3].topic, "payments");
  EXPECT_EQ(produce.parts[3].partition, 1);
  EXPECT_EQ(produce.transactional_ids, std::vector<std::string>{"t"});

  kafka::FindCoordinatorRequest find;
  find.key_type = 1;
  find.coordinator_keys = {"a", "b"};
  EXPECT_EQ(CallOf(ApiKey::kFindCoordinator, 4, TreeOf(find, 4), {}).transactional_ids,
            (std::vector<std::string>{"a", "b"}));

  kafka::OffsetFetchRequest offsets;
  auto& group = offsets.groups.emplace_back();
  group.group_id = "g";
  auto& topic = group.topics.emplace().emplace_back();
  topic.name = "orders";
  topic.partition_indexes = {7};
  const Call fetch = CallOf(ApiKey::kOffsetFetch, 8, TreeOf(offsets, 8), {});
  EXPECT_EQ(fetch.groups, std::vector<std::string>{"g"});
  ASSERT_EQ(fetch.parts.size(), 1u);
  EXPECT_EQ(fetch.parts[0].partition, 7);
}

TEST(CallOf, KnowsTopicsByTheirIds) {
  kafka::ProduceRequest request = TwoTopics();
  SeededRandom random(1);
  const Uuid id = Uuid::Generate(random);
  request.topic_data[0].topic_id = id;
  Writer bytes;
  bytes.Uuid128(id);
  const Tree tree = TreeOf(request, 13);
  const Call call = CallOf(ApiKey::kProduce, 13, tree, {{bytes.ToString(), "orders"}});
  EXPECT_EQ(call.parts[0].topic, "orders");
  // A message that has names has no ids, and nothing that goes by none is meant.
  const Call named =
      CallOf(ApiKey::kProduce, 9, TreeOf(TwoTopics(), 9), {{Uuid().ToBytes(), "oders"}});
  EXPECT_EQ(named.parts[0].topic, "orders");
}

TEST(Refuse, TakesOnlyWhatIsMeantOutOfARequest) {
  Tree request = TreeOf(TwoTopics(), 9);
  const auto struck = [](const Call::Part& part) {
    return part.topic == "orders" && part.partition == 1;
  };
  const Refusal refusal =
      Refuse(ApiKey::kProduce, 9, {}, struck, KafkaError::kNotEnoughReplicas, &request);
  EXPECT_FALSE(refusal.complete);
  EXPECT_EQ(CallOf(ApiKey::kProduce, 9, request, {}).parts.size(), 3u);
  // The broker's answer to the rest, and the refusal, become one.
  kafka::ProduceResponse real;
  for (const char* name : {"orders", "payments"}) {
    auto& topic = real.responses.emplace_back();
    topic.name = name;
    topic.partition_responses.emplace_back().base_offset = 5;
  }
  Writer out;
  real.Encode(out, 9);
  Reader in(SharedBytes::FromString(out.ToString()));
  Tree answer = DecodeResponse(in, ApiKey::kProduce, 9).value();
  Join(ApiKey::kProduce, 9, refusal.answer, &answer);
  const auto joined = Typed<kafka::ProduceResponse>(answer, 9);
  ASSERT_EQ(joined.responses.size(), 2u);
  ASSERT_EQ(joined.responses[0].partition_responses.size(), 2u);
  EXPECT_EQ(joined.responses[0].partition_responses[0].base_offset, 5);
  EXPECT_EQ(joined.responses[0].partition_responses[1].index, 1);
  EXPECT_EQ(joined.responses[0].partition_responses[1].base_offset, -1);
  EXPECT_EQ(joined.responses[0].partition_responses[1].error_code,
            kafka::Code(KafkaError::kNotEnoughReplicas));
  EXPECT_EQ(joined.responses[1].partition_responses.size(), 1u);
}

TEST(Refuse, NothingIsLeftOfARequestThatIsMeantAsAWhole) {
  kafka::AddPartitionsToTxnRequest request;
  request.v3_and_below_transactional_id = "t";
  auto& topic = request.v3_and_below_topics.emplace_back();
  topic.name = "orders";
  topic.partitions = {0, 1};
  Tree tree = TreeOf(request, 3);
  const Refusal refusal =
      Refuse(ApiKey::kAddPartitionsToTxn, 3, {}, All, KafkaError::kProducerFenced, &tree);
  EXPECT_TRUE(refusal.complete);
  const auto answer = Typed<kafka::AddPartitionsToTxnResponse>(refusal.answer, 3);
  const auto& results = answer.results_by_topic_v3_and_below;
  ASSERT_EQ(results.size(), 1u);
  ASSERT_EQ(results[0].results_by_partition.size(), 2u);
  EXPECT_EQ(results[0].results_by_partition[1].partition_index, 1);
  EXPECT_EQ(results[0].results_by_partition[1].partition_error_code,
            kafka::Code(KafkaError::kProducerFenced));
}

TEST(Refuse, AShareRequestMayLackItsGroupAndLearnsNoLeader) {
  kafka::ShareAcknowledgeRequest request;
  request.topics.emplace_back().partitions.emplace_back().partition_index = 2;
  Tree tree = TreeOf(request, 1);
  EXPECT_TRUE(CallOf(ApiKey::kShareAcknowledge, 1, tree, {}).groups.empty());
  const Refusal refusal =
      Refuse(ApiKey::kShareAcknowledge, 1, {}, All, KafkaError::kNotLeaderOrFollower, &tree);
  const auto response = Typed<kafka::ShareAcknowledgeResponse>(refusal.answer, 1);
  EXPECT_EQ(response.responses.at(0).partitions.at(0).partition_index, 2);
  EXPECT_EQ(response.responses.at(0).partitions.at(0).current_leader.leader_id, -1);
}

// Each API, in each version, can answer an error, and its parts are where the table says.
TEST(Refuse, EveryApiHasItsPlaceForErrors) {
  for (const kafka::ApiVersionRange& api : kafka::ApiTable()) {
    for (int16_t version = api.codec_min_version; version <= api.max_version; ++version) {
      SCOPED_TRACE(std::string(api.name) + " " + std::to_string(version));
      Tree answer;
      if (CanRefuse(api.key)) {
        Tree request = DefaultTree(RequestSchema(api.key));
        answer =
            Refuse(api.key, version, {}, All, KafkaError::kNotLeaderOrFollower, &request).answer;
      } else {
        answer = DefaultTree(ResponseSchema(api.key));
        Spoil(api.key, version, {}, All, KafkaError::kNotLeaderOrFollower, &answer);
      }
      Writer out;
      EncodeResponse(out, api.key, version, answer);
      Reader in(SharedBytes::FromString(out.ToString()));
      EXPECT_TRUE(DecodeResponse(in, api.key, version).ok());
    }
  }
}

TEST(Spoil, ReplacesWhatTheBrokerSaidOfATopic) {
  kafka::MetadataResponse real;
  for (const char* name : {"orders", "payments"}) {
    auto& topic = real.topics.emplace_back();
    topic.name = name;
    topic.partitions.emplace_back().leader_id = 1;
  }
  Writer out;
  real.Encode(out, 12);
  Reader in(SharedBytes::FromString(out.ToString()));
  Tree answer = DecodeResponse(in, ApiKey::kMetadata, 12).value();
  Spoil(
      ApiKey::kMetadata, 12, {}, [](const auto& part) { return part.topic == "orders"; },
      KafkaError::kLeaderNotAvailable, &answer);
  const auto spoiled = Typed<kafka::MetadataResponse>(answer, 12);
  EXPECT_EQ(spoiled.topics[0].error_code, kafka::Code(KafkaError::kLeaderNotAvailable));
  EXPECT_EQ(spoiled.topics[0].name, "orders");
  EXPECT_TRUE(spoiled.topics[0].partitions.empty());
  EXPECT_EQ(spoiled.topics[1].partitions.size(), 1u);
}

}  // namespace
}  // namespace quorate::chaos
