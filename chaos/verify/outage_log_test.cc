#include "chaos/verify/outage_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace quorate::verify {
namespace {

using Ids = std::vector<int32_t>;

// Topics have one partition on the brokers 1, 2 and 3, with min.insync.replicas=2.
class OutageLogTest : public ::testing::Test {
 protected:
  // One second later. The first member of an ISR leads.
  void Sample(const std::map<std::string, Ids>& isrs, const Ids& listed = {1, 2, 3},
              const std::set<int32_t>& down = {}) {
    now_ = now_ + Millis(1000);
    kafka::MetadataResponse response;
    for (const int32_t id : listed) response.brokers.emplace_back().node_id = id;
    for (const auto& [name, isr] : isrs) {
      auto& topic = response.topics.emplace_back();
      topic.name = name;
      auto& partition = topic.partitions.emplace_back();
      partition.leader_id = isr.empty() ? -1 : isr.front();
      partition.replica_nodes = replicas_;
      partition.isr_nodes = isr;
    }
    log_.OnMetadata(response, now_);
    for (const std::string& topic : log_.TopicsToDescribe(10, now_))
      log_.SetMinIsr(topic, topic == "denied" ? std::nullopt : std::optional(min_isr_), now_);
    log_.Judge(down, now_);
    if (!std::exchange(has_begun_, true)) log_.Begin();
  }
  Observation Seen() const {
    Observation seen;
    log_.Describe(now_, &seen);
    return seen;
  }

  OutageLog log_{{"scratch-*"}};
  Ids replicas_ = {1, 2, 3};
  size_t min_isr_ = 2;
  bool has_begun_ = false;
  MonoTime now_;
};

TEST_F(OutageLogTest, AnOutageHasItsTimeAndItsCause) {
  Sample({{"t", {1, 2, 3}}, {"scratch-1", {1, 2, 3}}});
  Sample({{"t", {2, 3}}, {"scratch-1", {}}}, {2, 3});
  EXPECT_EQ(Seen().outages.size(), 0U);
  Sample({{"t", {3}}}, {1, 3});
  Sample({{"t", {1, 3}}});
  const Observation seen = Seen();
  ASSERT_EQ(seen.outages.size(), 1U);
  EXPECT_FALSE(seen.outages[0].is_offline || seen.outages[0].is_open);
  EXPECT_EQ(seen.outages[0].end - seen.outages[0].begin, Millis(1000));
  EXPECT_EQ(seen.outages[0].cause,
            "broker 2 was away, and broker 1 was not in sync (replication factor 3, "
            "min.insync.replicas=2)");
  EXPECT_EQ(seen.lagging, (std::map<int32_t, int64_t>{{2, 1}}));
}

TEST_F(OutageLogTest, WhatWasSoBeforeCountsOnlyWhenItGetsWorseOrHasRecovered) {
  Sample({{"worse", {1}}, {"again", {1}}, {"same", {}}, {"denied", {1, 2}}});
  Sample({{"worse", {}}, {"again", {1, 2}}, {"same", {}}, {"denied", {1}}});
  Sample({{"worse", {}}, {"again", {1}}, {"same", {}}, {"denied", {1}}});
  EXPECT_THAT(Seen().outages, ::testing::ElementsAre(::testing::Field(&Outage::topic, "worse"),
                                                     ::testing::Field(&Outage::topic, "again")));
  EXPECT_THAT(Seen().not_checked, ::testing::ElementsAre(::testing::HasSubstr("such as denied"),
                                                         ::testing::HasSubstr("3 partitions")));
}

TEST_F(OutageLogTest, CreationAndDeletionAreNoOutageButANewTopicMustBecomeAvailable) {
  Sample({{"old", {1, 2, 3}}});
  Sample({{"old", {}}, {"new", {}}, {"stuck", {}}});
  for (int i = 0; i < 5; ++i) Sample({{"new", {1, 2}}, {"stuck", {}}});
  EXPECT_THAT(Seen().outages, ::testing::ElementsAre(::testing::Field(&Outage::topic, "stuck")));
}

TEST_F(OutageLogTest, AStaleSampleOrConfigAccusesNobody) {
  Sample({{"t", {1, 2, 3}}});
  Sample({{"t", {2, 3}}}, {1, 2, 3}, /*down=*/{2});
  Sample({{"t", {1, 3}}}, {1, 3}, /*down=*/{2});
  min_isr_ = 1;
  Sample({{"t", {3}}}, {3});
  EXPECT_EQ(Seen().outages.size(), 0U);
}

TEST_F(OutageLogTest, AMinimumThatWasJustRaisedCounts) {
  Sample({{"t", {1, 2, 3}}});
  min_isr_ = 3;
  Sample({{"t", {2, 3}}});
  EXPECT_EQ(Seen().outages.size(), 1U);
}

TEST_F(OutageLogTest, AReplicaThatIsBeingAddedDoesNotRaiseTheMinimum) {
  for (const Ids& replicas : {Ids{1}, Ids{2, 1}}) {
    replicas_ = replicas;
    Sample({{"t", {1}}});
  }
  EXPECT_EQ(Seen().outages.size(), 0U);
}

TEST_F(OutageLogTest, BrokersThatStayDownCountWithoutTheMetadata) {
  Sample({{"t", {1, 2, 3}}});
  for (int i = 0; i < 3; ++i) Sample({{"t", {1, 2, 3}}}, {1, 2, 3}, /*down=*/{1, 2, 3});
  ASSERT_EQ(Seen().outages.size(), 1U);
  EXPECT_TRUE(Seen().outages[0].is_offline && Seen().outages[0].is_open);
}

}  // namespace
}  // namespace quorate::verify
