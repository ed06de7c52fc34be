#include "chaos/verify/topic_deletions.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "proto/kafka/error.h"

namespace quorate::verify {
namespace {

class TopicDeletionsTest : public ::testing::Test {
 protected:
  // Without an ID, the topic is unknown. Each response comes a millisecond after the last.
  void Respond(int32_t source, std::optional<Uuid> id) {
    kafka::MetadataResponse response;
    response.brokers.resize(3);
    auto& topic = response.topics.emplace_back();
    topic.name = "t";
    topic.topic_id = id.value_or(Uuid());
    topic.partitions.resize(id.has_value() ? 1 : 0);
    if (!id.has_value()) topic.error_code = Code(kafka::KafkaError::kUnknownTopicOrPartition);
    now_ = now_ + Millis(1);
    deletions_.OnMetadata(source, response, now_);
  }
  std::string State() const {
    const std::optional<TopicDeletions::Deletion> deletion = deletions_.Of("t");
    if (!deletion.has_value()) return "exists";
    return (deletion->is_recreated ? "recreated at " : "gone at ") +
           std::to_string((deletion->since - MonoTime()) / Millis(1));
  }

  SeededRandom random_{1};
  const Uuid first_ = Uuid::Generate(random_);
  const Uuid second_ = Uuid::Generate(random_);
  MonoTime now_;
  TopicDeletions deletions_;
};

TEST_F(TopicDeletionsTest, ANewIdIsFinalAlthoughABrokerStillHasTheOldOne) {
  Respond(1, first_);
  Respond(1, second_);
  Respond(2, first_);
  EXPECT_EQ(State(), "recreated at 2");
}

TEST_F(TopicDeletionsTest, ADeletionDatesFromTheFirstResponseWithoutTheTopic) {
  Respond(1, std::nullopt);
  EXPECT_EQ(State(), "exists");
  Respond(1, first_);
  Respond(1, std::nullopt);
  Respond(2, std::nullopt);
  EXPECT_EQ(State(), "gone at 3");
  Respond(1, second_);
  EXPECT_EQ(State(), "recreated at 3");
}

TEST_F(TopicDeletionsTest, ATopicThatReturnsWithItsIdIsTheSame) {
  Respond(1, first_);
  for (const int32_t source : {1, 2, 3}) Respond(source, std::nullopt);
  Respond(1, first_);
  EXPECT_EQ(State(), "exists");
}

TEST_F(TopicDeletionsTest, WithoutIdsOneBrokerThatDoesNotKnowItProvesNothing) {
  Respond(1, Uuid());
  for (const int32_t source : {1, 2}) {
    Respond(source, std::nullopt);
    Respond(source, Uuid());
  }
  EXPECT_EQ(State(), "exists");
  for (const int32_t source : {1, 2}) Respond(source, std::nullopt);
  Respond(1, Uuid());
  EXPECT_EQ(State(), "recreated at 6");
}

}  // namespace
}  // namespace quorate::verify
