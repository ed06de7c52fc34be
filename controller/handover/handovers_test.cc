// Planned changes of leaders wait for their handovers.
#include <gtest/gtest.h>

#include <vector>

#include "controller/testing/controller_harness.h"
#include "metadata/kinds.h"

namespace quorate {
namespace {

// Partition 0 of "a" is on brokers 1, 2 and 3, and 1 leads. All brokers prepare handovers.
class HandoversTest : public ::testing::Test {
 protected:
  HandoversTest() {
    h_.quorum.Lead();
    h_.SetLevels({1, 2, 3, 4}, MetadataLevel());
    for (const int id : {1, 2, 3, 4}) h_.StartBroker(id, id);
    h_.AskForLevel(1, MetadataLevel());
    pb::CreateTopicsRequest request;
    *request.mutable_caller() = h_.Caller(1);
    auto* const topic = request.add_topics();
    topic->set_name("a");
    topic->set_partitions(-1);
    topic->set_replication_factor(-1);
    auto* const replicas = topic->add_assignments();
    for (const int id : {1, 2, 3}) replicas->add_values(id);
    h_.Do<pb::CreateTopicsResponse>("CreateTopics", request);
    Pass(Millis(500));
  }

  pb::HeartbeatResponse Beat(int id, int64_t ready = 0) {
    pb::HeartbeatRequest request;
    *request.mutable_caller() = h_.Caller(id);
    request.set_applied_index(h_.controller->committed().index().value());
    request.set_prepares_handovers(true);
    if (ready != 0) request.add_ready_handovers(ready);
    return h_.Do<pb::HeartbeatResponse>("Heartbeat", request);
  }
  void Pass(Micros time) {
    for (; time > Micros(0); time -= Millis(500)) {
      h_.loop.Advance(Millis(500));
      for (const int id : {1, 2, 3, 4}) Beat(id);
    }
  }
  int64_t TicketOf(int id) {
    const pb::HeartbeatResponse response = Beat(id);
    return response.handovers().empty() ? 0 : response.handovers(0).ticket();
  }
  int Leader() {
    h_.quorum.CommitAll();
    h_.loop.Run();
    return h_.Partition("a", 0).leader.value();
  }
  void ExpectHandover(int from, int to) {
    EXPECT_EQ(Leader(), from);
    Beat(from, TicketOf(from));
    EXPECT_EQ(Leader(), to);
    EXPECT_EQ(TicketOf(from), 0);
  }
  // An empty `target` cancels.
  testing::Answer<pb::MovePartitionsResponse> Move(const std::vector<int>& target) {
    pb::MovePartitionsRequest request;
    *request.mutable_caller() = h_.Caller(2);
    request.add_topics()->set_name("a");
    auto* const partition = request.mutable_topics(0)->add_partitions();
    for (const int id : target) partition->mutable_target()->add_values(id);
    auto answer = h_.Call<pb::MovePartitionsResponse>("MovePartitions", request);
    h_.quorum.CommitAll();
    return answer;
  }
  testing::Answer<pb::ElectLeadersResponse> Elect() {
    pb::ElectLeadersRequest request;
    *request.mutable_caller() = h_.Caller(2);
    request.set_all(true);
    return h_.Call<pb::ElectLeadersResponse>("ElectLeaders", request);
  }

  testing::ControllerHarness h_;
};

TEST_F(HandoversTest, AReassignmentThatOnlyRemovesTheLeaderWaits) {
  const auto answer = Move({2, 3});
  EXPECT_FALSE(answer.done());
  ExpectHandover(1, 2);
  EXPECT_TRUE(answer.done());
}

TEST_F(HandoversTest, ANewReplicaJoinsAtOnceAndTheLeaderLeavesLater) {
  EXPECT_TRUE(Move({4, 2, 3}).done());
  EXPECT_EQ(h_.AlterIsr("a", 0, {1, 2, 3, 4}), 0);
  EXPECT_EQ(h_.Partition("a", 0).isr.size(), 4U);
  ExpectHandover(1, 4);
  EXPECT_TRUE(h_.Partition("a", 0).move.empty());
}

TEST_F(HandoversTest, ARequestedElectionWaits) {
  Move({2, 1, 3});
  const auto answer = Elect();
  ExpectHandover(1, 2);
  EXPECT_EQ((*answer).topics(0).partitions(0).error(), 0);
}

TEST_F(HandoversTest, AnAutomaticElectionWaits) {
  Move({2, 1, 3});
  Pass(ControllerConfig().preferred_leader_interval);
  ExpectHandover(1, 2);
}

TEST_F(HandoversTest, CancellingAReassignmentWhoseNewReplicaLeadsWaits) {
  Move({1, 2});
  Move({3, 4});
  h_.AlterIsr("a", 0, {1, 2, 3});
  Elect();
  ExpectHandover(1, 3);
  Move({});
  ExpectHandover(3, 1);
}

TEST_F(HandoversTest, UnregisteringALiveBrokerWaits) {
  pb::ChangeBrokerRequest request;
  *request.mutable_caller() = h_.Caller(2);
  request.set_broker_id(1);
  request.set_change(pb::ChangeBrokerRequest::UNREGISTER);
  h_.Call<pb::ChangeBrokerResponse>("ChangeBroker", request);
  EXPECT_EQ(Leader(), 1);
  Beat(1, TicketOf(1));
  EXPECT_EQ(Leader(), 2);
}

TEST_F(HandoversTest, TheWaitIsBounded) {
  Move({2, 3});
  Pass(Handovers::kTimeout - Millis(500));
  EXPECT_EQ(Leader(), 1);
  Pass(Millis(500));
  EXPECT_EQ(Leader(), 2);
}

TEST_F(HandoversTest, TheNextControllerAsksAgainAndIgnoresAnOldConfirmation) {
  Move({4, 2, 3});
  h_.AlterIsr("a", 0, {1, 2, 3, 4});
  const int64_t old = TicketOf(1);
  const auto answer = Elect();
  h_.quorum.Follow(NodeId(101), true);
  EXPECT_NE(answer.error(), 0);
  h_.quorum.Lead();
  Beat(1, old);
  ExpectHandover(1, 4);
}

TEST_F(HandoversTest, AnOlderBrokerIsNotWaitedFor) {
  h_.Beat(1);
  Move({2, 3});
  EXPECT_EQ(Leader(), 2);
}

}  // namespace
}  // namespace quorate
