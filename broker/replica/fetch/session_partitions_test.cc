// Sessions against real partitions: what rests is not read, and no news is missed for that.
#include "broker/replica/fetch/session_partitions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/event_loop.h"
#include "broker/replica/fetch/fetch_session.h"
#include "broker/replica/testing/replica_cluster.h"
#include "metadata/testing/records.h"

namespace quorate::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

constexpr int kTopics = 4;
constexpr Micros kMoment = Millis(10);

class SessionPartitionsTest : public ::testing::Test {
 protected:
  struct Asked {
    size_t read = 0;                       // partitions
    std::optional<std::vector<int>> news;  // their numbers; nullopt: it waits
  };

  SessionPartitionsTest() {
    std::map<int, int64_t> all;
    for (int i = 0; i < kTopics; ++i) {
      ids_.push_back(cluster_.MakeTopic("t" + std::to_string(i), {1, 2}));
      all[i] = 0;
    }
    Ask(all, Micros(0));
    Ask({}, Micros(0));
  }

  // `changed`: fetch offsets by number.
  std::shared_ptr<Asked> Ask(const std::map<int, int64_t>& changed, Micros wait = Millis(500),
                             const std::vector<TopicPartition>& forgotten = {}) {
    FetchSessionRequest request{id_, epoch_++, false, {}, forgotten, cluster_.image().index()};
    for (const auto& [number, offset] : changed) {
      request.partitions.push_back({.partition = Id(number), .fetch_offset = Offset(offset)});
    }
    const FetchSessionContext context = cache_.Begin(1, std::move(request));
    id_ = context.session_id;
    const auto asked = std::make_shared<Asked>(Asked{context.partitions.size(), std::nullopt});
    FetchSpec spec;
    spec.max_wait = wait;
    spec.partitions = context.partitions;
    spec.session = context.others;
    cluster_.replicas(1).Fetch(std::move(spec), [this, context, asked](FetchResult result) {
      cache_.Finish(context, &result);
      asked->news.emplace();
      for (const FetchPartitionResult& one : result.partitions) {
        asked->news->push_back(
            static_cast<int>(std::ranges::find(ids_, one.partition) - ids_.begin()));
      }
    });
    return asked;
  }
  const TopicPartition& Id(int number) const { return ids_[static_cast<size_t>(number)]; }
  void Produce(int number) {
    const auto produced = cluster_.Produce(1, Id(number), "v");
    cluster_.Run(kMoment);
    EXPECT_TRUE(produced->outcome.has_value());
  }

  ReplicaCluster cluster_{2};
  SeededRandom random_{1};
  FetchSessionCache cache_{&cluster_.loop().clock(), &random_};
  std::vector<TopicPartition> ids_;
  int32_t id_ = 0;
  int32_t epoch_ = 0;
};

TEST_F(SessionPartitionsTest, AFetchThatReadsNothingWaitsAndHearsOfRecordsAtOnce) {
  const auto asked = Ask({});
  cluster_.Run(kMoment);
  EXPECT_EQ(asked->read, 0u);
  EXPECT_FALSE(asked->news.has_value());
  Produce(2);
  EXPECT_EQ(asked->news, std::vector{2});
}

TEST_F(SessionPartitionsTest, RecordsBetweenTwoRequestsComeUntilTheFetcherGoesOn) {
  Produce(1);
  for (int i = 0; i < 2; ++i) {
    const auto asked = Ask({});
    EXPECT_EQ(asked->read, 1u);
    EXPECT_EQ(asked->news, std::vector{1});
  }
  EXPECT_THAT(*Ask({{1, 1}}, Micros(0))->news, IsEmpty());
  EXPECT_EQ(Ask({}, Micros(0))->read, 0u);
  EXPECT_THAT(*Ask({{1, 0}})->news, ElementsAre(1));
}

TEST_F(SessionPartitionsTest, AllAreReadAfterAWhileAndWhenTheMetadataHasChanged) {
  cluster_.Run(FetchSessionCache::kLookAtAll);
  EXPECT_EQ(Ask({}, Micros(0))->read, size_t{kTopics});
  EXPECT_EQ(Ask({}, Micros(0))->read, 0u);
  cluster_.MakeTopic("other", {2});
  EXPECT_EQ(Ask({}, Micros(0))->read, size_t{kTopics});
}

TEST_F(SessionPartitionsTest, AFetchThatWaitsHearsOfANewLeader) {
  const auto asked = Ask({});
  cluster_.Fence(1);
  cluster_.Run(kMoment);
  EXPECT_THAT(asked->news.value_or(std::vector<int>()), ::testing::Not(IsEmpty()));
}

TEST_F(SessionPartitionsTest, WhatWasForgottenWakesNobody) {
  const auto asked = Ask({}, Millis(500), {Id(3)});
  Produce(3);
  EXPECT_FALSE(asked->news.has_value());
}

TEST_F(SessionPartitionsTest, AnAnswerThatWasOvertakenKeepsNoNewsFromTheRequestThatWaits) {
  Ask({{0, 0}}, kMoment);
  Ask({}, Micros(0));
  const auto third = Ask({});
  cluster_.Run(2 * kMoment);
  Produce(0);
  EXPECT_EQ(third->news, std::vector{0});
}

TEST_F(SessionPartitionsTest, OfTwoRequestsThatWaitTheLaterHasEachPartitionOnce) {
  const auto first = Ask({{0, 0}}, kMoment);
  const auto second = Ask({});
  cluster_.Run(2 * kMoment);
  EXPECT_EQ(first->news, std::vector<int>());
  Produce(0);
  EXPECT_EQ(second->news, std::vector{0});
}

TEST_F(SessionPartitionsTest, AnIdleFollowerReadsNothingAndStillGetsNewRecords) {
  const auto reads = [this] {
    BrokerReadings readings;
    cluster_.replicas(1).Read(&readings);
    return readings.traffic.reads;
  };
  cluster_.Run(std::chrono::seconds(2));
  const int64_t before = reads();
  cluster_.MakeTopic("other", {2});
  cluster_.Run(2 * FetchSessionCache::kLookAtAll);
  EXPECT_EQ(reads(), before);
  Produce(1);
  EXPECT_THAT(cluster_.Values(2, Id(1)), ElementsAre("v"));
}

// Each new partition makes the follower overtake its waiting fetch, as during a start.
TEST_F(SessionPartitionsTest, AFollowerThatKeepsAddingPartitionsReadsEachOnlyAFewTimes) {
  constexpr int kAdded = 100;
  for (int i = 0; i < kAdded; ++i) cluster_.MakeTopic("added" + std::to_string(i), {1, 2});
  BrokerReadings readings;
  cluster_.replicas(1).Read(&readings);
  EXPECT_LT(readings.traffic.reads, 5 * kAdded);
}

}  // namespace
}  // namespace quorate::testing
