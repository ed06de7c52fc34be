#include "proto/kafka/messages/offset_delete.h"

#include <gtest/gtest.h>

#include "broker/handlers/coordinators_fixture.h"
#include "proto/kafka/messages/offset_commit.h"
#include "proto/kafka/messages/offset_fetch.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::OffsetDeleteRequest;
using kafka::OffsetDeleteResponse;

class OffsetDeleteTest : public CoordinatorsFixture {
 protected:
  OffsetDeleteTest() {
    SetOffsetsTopic();
    request_.group_id = "g";
    request_.topics = {{"orders", {{0}}}, {"nobody", {{3}}}};
  }
  void Commit() {
    kafka::OffsetCommitRequest commit;
    commit.group_id = "g";
    auto& topic = commit.topics.emplace_back();
    topic.name = "orders";
    topic.partitions.emplace_back().committed_offset = 7;
    EXPECT_EQ(Call<kafka::OffsetCommitResponse>(commit, 8).topics.at(0).partitions.at(0).error_code,
              0);
  }
  int64_t Committed() {
    kafka::OffsetFetchRequest fetch;
    fetch.group_id = "g";
    fetch.topics->push_back({"orders", {0}});
    return Call<kafka::OffsetFetchResponse>(fetch, 5)
        .topics.at(0)
        .partitions.at(0)
        .committed_offset;
  }
  OffsetDeleteRequest request_;
};

TEST_F(OffsetDeleteTest, TheGroupForgetsItsPlaceInTopicsThatAreThere) {
  Commit();
  ASSERT_EQ(Committed(), 7);
  const auto response = Call<OffsetDeleteResponse>(request_, 0);
  EXPECT_EQ(response.error_code, 0);
  EXPECT_EQ(response.topics.at(0).partitions.at(0).error_code, 0);
  EXPECT_EQ(response.topics.at(1).partitions.at(0).partition_index, 3);
  EXPECT_EQ(response.topics.at(1).partitions.at(0).error_code,
            Code(KafkaError::kUnknownTopicOrPartition));
  EXPECT_EQ(Committed(), -1);
}

TEST_F(OffsetDeleteTest, AnErrorOfTheGroupStandsAlone) {
  const auto response = Call<OffsetDeleteResponse>(request_, 0);
  EXPECT_EQ(response.error_code, Code(KafkaError::kGroupIdNotFound));
  EXPECT_TRUE(response.topics.empty());
}

}  // namespace
}  // namespace quorate
