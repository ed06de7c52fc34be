#include "broker/handlers/records/fetch_rights.h"

#include <gtest/gtest.h>

#include <string>

#include "broker/handlers/handler_fixture.h"
#include "proto/kafka/messages/fetch.h"

namespace quorate {
namespace {

using kafka::FetchRequest;
using kafka::FetchResponse;
using kafka::KafkaError;
using quorate::testing::TestUuid;

constexpr int16_t kByName = 12;
constexpr int16_t kById = 13;

class FetchRightsTest : public HandlerFixture {
 protected:
  FetchRightsTest() {
    principal = "User:alice";
    ServeAll(registry, parts);
    auto records = BaseRecords();
    records.push_back(quorate::testing::TopicRecord("other", OtherId()));
    records.push_back(quorate::testing::PartitionRecord(OtherId(), 0, {1}));
    SetImage(records);
  }
  static Uuid OtherId() { return TestUuid(5); }

  void LetRead(const std::vector<std::string>& topics) {
    std::vector<Acl> acls;
    for (const std::string& topic : topics) {
      acls.push_back(Allow(AclOperation::kRead, ResourceType::kTopic, topic));
    }
    SetAcls(acls);
  }
  // Partitions are answered at once, with news.
  void AnswerAtOnce() {
    replicas.answer_fetch = [this](const FetchSpec& spec) {
      FetchResult result;
      for (const FetchPartition& asked : spec.partitions) result.partitions.push_back(News(asked));
      return result;
    };
  }
  FetchPartitionResult News(const FetchPartition& asked) {
    FetchPartitionResult out;
    out.partition = asked.partition;
    out.high_watermark = Offset(++watermark_);
    return out;
  }
  static FetchRequest Full(const std::vector<std::pair<std::string, Uuid>>& topics) {
    FetchRequest request;
    request.session_epoch = 0;
    request.max_wait_ms = 500;
    request.min_bytes = 1;
    for (const auto& [name, id] : topics) {
      auto& topic = request.topics.emplace_back();
      topic.topic = name;
      topic.topic_id = id;
      topic.partitions.emplace_back();
    }
    return request;
  }
  static FetchRequest Next(const FetchResponse& last, int32_t epoch) {
    FetchRequest request;
    request.session_id = last.session_id;
    request.session_epoch = epoch;
    request.max_wait_ms = 500;
    request.min_bytes = 1;
    return request;
  }
  // By the topic's name or id.
  template <typename Key>
  static KafkaError ErrorOf(const FetchResponse& response, const Key& key) {
    for (const auto& topic : response.responses) {
      if constexpr (std::is_same_v<Key, Uuid>) {
        if (topic.topic_id != key) continue;
      } else {
        if (topic.topic != key) continue;
      }
      return kafka::ErrorFromCode(topic.partitions.at(0).error_code);
    }
    ADD_FAILURE() << "no answer for this topic";
    return KafkaError::kNone;
  }

 private:
  int64_t watermark_ = 0;
};

TEST_F(FetchRightsTest, WhatMayNotBeReadIsNotReadAndHoldsNothingUp) {
  AnswerAtOnce();
  LetRead({"orders"});
  const auto response =
      Call<FetchResponse>(Full({{"", OtherId()}, {"", OrdersId()}, {"", TestUuid(9)}}), kById);
  ASSERT_EQ(replicas.fetched.size(), 1u);
  ASSERT_EQ(replicas.fetched[0].partitions.size(), 1u);
  EXPECT_EQ(replicas.fetched[0].partitions[0].partition, Orders(0));
  EXPECT_EQ(replicas.fetched[0].max_wait, Micros(0));
  EXPECT_EQ(ErrorOf(response, OrdersId()), KafkaError::kNone);
  EXPECT_EQ(ErrorOf(response, OtherId()), KafkaError::kTopicAuthorizationFailed);
  EXPECT_EQ(ErrorOf(response, TestUuid(9)), KafkaError::kUnknownTopicId);
}

TEST_F(FetchRightsTest, WhatMayNotBeReadHasNoAbortedTransactionsWhichIsNotNull) {
  AnswerAtOnce();
  LetRead({"orders"});
  for (const int16_t version : {kByName, kById}) {
    const FetchRequest request = version == kById ? Full({{"", OtherId()}, {"", OrdersId()}})
                                                  : Full({{"other", Uuid()}, {"orders", Uuid()}});
    for (const auto& topic : Call<FetchResponse>(request, version).responses) {
      const auto& partition = topic.partitions.at(0);
      EXPECT_EQ(partition.aborted_transactions.has_value(), partition.error_code != 0) << version;
    }
  }
}

TEST_F(FetchRightsTest, ASessionIsJudgedAtEachFetchThoughItNamesNothing) {
  AnswerAtOnce();
  LetRead({"orders", "other"});
  const auto first = Call<FetchResponse>(Full({{"", OrdersId()}, {"", OtherId()}}), kById);
  ASSERT_NE(first.session_id, 0);
  LetRead({"orders"});
  const auto second = Call<FetchResponse>(Next(first, 1), kById);
  EXPECT_EQ(ErrorOf(second, OrdersId()), KafkaError::kNone);
  EXPECT_EQ(ErrorOf(second, OtherId()), KafkaError::kTopicAuthorizationFailed);
  // It is told again until the client gives up, or has the right back.
  EXPECT_EQ(ErrorOf(Call<FetchResponse>(Next(first, 2), kById), OtherId()),
            KafkaError::kTopicAuthorizationFailed);
  LetRead({"orders", "other"});
  EXPECT_EQ(ErrorOf(Call<FetchResponse>(Next(first, 3), kById), OtherId()), KafkaError::kNone);
}

TEST_F(FetchRightsTest, ASessionOfAnOlderClientIsJudgedByTheNamesOfItsTopics) {
  AnswerAtOnce();
  LetRead({"orders", "other"});
  const auto first = Call<FetchResponse>(Full({{"orders", Uuid()}, {"other", Uuid()}}), kByName);
  LetRead({"other"});
  const auto second = Call<FetchResponse>(Next(first, 1), kByName);
  EXPECT_EQ(ErrorOf(second, std::string("orders")), KafkaError::kTopicAuthorizationFailed);
  EXPECT_EQ(ErrorOf(second, std::string("other")), KafkaError::kNone);
}

TEST_F(FetchRightsTest, AFetchThatWaitedIsJudgedAgainBeforeRecordsLeave) {
  LetRead({"orders", "other"});
  const auto exchange = Send(Full({{"", OrdersId()}, {"", OtherId()}}), kById);
  EXPECT_FALSE(exchange->answered);
  LetRead({"other"});
  FetchResult result;
  for (const FetchPartition& asked : replicas.fetched.at(0).partitions) {
    result.partitions.push_back(News(asked));
    result.partitions.back().record_bytes = 10;
  }
  auto done = std::move(replicas.parked.begin()->second);
  done(std::move(result));
  const auto response = Answer<FetchResponse>(*exchange, kById);
  EXPECT_EQ(ErrorOf(response, OrdersId()), KafkaError::kTopicAuthorizationFailed);
  EXPECT_EQ(response.responses[0].partitions[0].high_watermark, -1);
  EXPECT_EQ(ErrorOf(response, OtherId()), KafkaError::kNone);
}

TEST_F(FetchRightsTest, AReplicaIdMeansNothingFromAClientWhateverItsRights) {
  LetRead({"*"});
  FetchRequest request = Full({{"", OrdersId()}});
  request.replica_id = 2;
  EXPECT_EQ(Call<FetchResponse>(request, kById).error_code,
            Code(KafkaError::kClusterAuthorizationFailed));
}

}  // namespace
}  // namespace quorate
