#include "controller/restart_turns.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "metadata/testing/records.h"

namespace quorate {
namespace {

// Three brokers that share a partition, and the dedicated controllers 7, 8 and 9.
class RestartTurnsTest : public ::testing::Test {
 protected:
  RestartTurnsTest() {
    for (const int id : {7, 8, 9})
      quorum.replicas.push_back({NodeId(id), Uuid(), true, 0, 0, 0, /*last_caught_up_age_ms=*/0});
    quorum.leader = NodeId(7);
    Add({});
    now = now + kDelay;
  }
  void Add(const std::vector<std::string>& more) {
    records.insert(records.end(), more.begin(), more.end());
    turns.Observe(testing::ImageOf(records), now);
  }
  std::string Take(int node) {
    return turns.Take(NodeId(node), testing::ImageOf(records), quorum, now).waits_for;
  }

  static constexpr Micros kDelay = Millis(30'000);
  const Uuid topic = testing::TestUuid(1);
  std::vector<std::string> records = {testing::RegisterRecord(1, 0),
                                      testing::RegisterRecord(2, 1),
                                      testing::RegisterRecord(3, 2),
                                      testing::TopicRecord("t", topic),
                                      testing::TopicConfigRecord("t", "min.insync.replicas", "2"),
                                      testing::PartitionRecord(topic, 0, {1, 2, 3})};
  QuorumStatus quorum;
  MonoTime now;
  RestartTurns turns{kDelay, 2 * kDelay};
};

TEST_F(RestartTurnsTest, TheNextNodeWaitsUntilTheFirstIsBackInSyncAndKnownToClients) {
  EXPECT_EQ(Take(3), "");
  EXPECT_EQ(Take(2), "node 3 is stopping");
  EXPECT_EQ(Take(3), "");
  Add({testing::IsrRecord(topic, 0, {1, 2}), testing::FenceRecord(3, 2, true)});
  EXPECT_EQ(Take(2), "t/0 would have 1 in sync, and needs 2");
  EXPECT_EQ(Take(3), "");  // It is down already.
  Add({testing::RegisterRecord(3, 8), testing::IsrRecord(topic, 0, {1, 2, 3})});
  EXPECT_EQ(Take(2), "broker 3 has just started");
  EXPECT_EQ(turns.JustStarted(now), std::set{NodeId(3)});
  now = now + kDelay;
  EXPECT_EQ(Take(2), "");
}

TEST_F(RestartTurnsTest, VotersWaitForOneThatCannotBeReached) {
  quorum.replicas.back().unreachable_ms = 1;
  EXPECT_EQ(Take(7), "controller 9 cannot vote, because it does not respond at its address");
  EXPECT_EQ(turns.ObstacleFor(NodeId(1), {}, testing::ImageOf(records), quorum, now), "");
  EXPECT_EQ(Take(9), "");
}

TEST_F(RestartTurnsTest, ANodeWithoutCommonPartitionsWaitsForAMinuteAtMost) {
  EXPECT_EQ(Take(3), "");
  Add({testing::IsrRecord(topic, 0, {1, 2}), testing::FenceRecord(3, 2, true)});
  now = now + RestartTurns::kHold;
  EXPECT_EQ(Take(9), "node 3 is restarting");
  now = now + RestartTurns::kAbsence;
  EXPECT_EQ(Take(9), "");
}

TEST_F(RestartTurnsTest, ABrokerAtANewAddressLeadsLaterAlsoIfItRestartsAgain) {
  turns.NoteNewAddress(NodeId(3));
  Add({testing::RegisterRecord(2, 6), testing::RegisterRecord(3, 7)});
  Add({testing::RegisterRecord(3, 8)});
  now = now + kDelay;
  EXPECT_EQ(turns.JustStarted(now), std::set{NodeId(3)});
  now = now + kDelay;
  EXPECT_TRUE(turns.JustStarted(now).empty());
}

TEST_F(RestartTurnsTest, AnUnavoidableOutageIsReportedWithTheTurn) {
  Add({testing::PartitionRecord(topic, 1, {2})});
  const RestartCheck check = turns.Take(NodeId(2), testing::ImageOf(records), quorum, now);
  EXPECT_EQ(check.waits_for, "");
  EXPECT_EQ(check.costs, std::vector<std::string>{"clients cannot read or write t/1"});
}

TEST_F(RestartTurnsTest, AnUnusedTurnExpiresAndControllersKeepTheirMajority) {
  EXPECT_EQ(Take(9), "");
  EXPECT_EQ(Take(8), "node 9 is stopping");
  now = now + RestartTurns::kHold;
  quorum.replicas[2].last_caught_up_age_ms = 10'000;
  EXPECT_EQ(Take(8), "1 of 3 controllers would be left, and 2 are needed");
  EXPECT_EQ(Take(1), "");
}

TEST_F(RestartTurnsTest, AVoterThatIsNoLongerABrokerCountsForTheMajority) {
  pb::MetadataRecord drain;
  drain.mutable_drain()->set_broker_id(9);
  Add({testing::RegisterRecord(9, 6), drain.SerializeAsString()});
  EXPECT_EQ(Take(9), "");
  Add({testing::FenceRecord(9, 6, true)});
  EXPECT_EQ(Take(8), "node 9 is stopping");
  now = now + RestartTurns::kHold;
  EXPECT_EQ(Take(8), "");
}

TEST_F(RestartTurnsTest, ANewControllerFirstFindsOutWhoIsStopping) {
  turns.Begin(now);
  EXPECT_NE(Take(1), "");
  now = now + RestartTurns::kSettle;
  EXPECT_EQ(Take(1), "");
}

}  // namespace
}  // namespace quorate
