// Clients that stay with the wrong broker, as seen through Produce, Fetch and Metadata.
#include "broker/handlers/stuck_clients.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "broker/handlers/handler_fixture.h"
#include "proto/kafka/messages/fetch.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/messages/produce.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using Leaders = std::vector<int32_t>;

constexpr Micros kStuckAfter = StuckClients::kStuckAfter;

// This is broker 1, and broker 3 is fenced. The replicas of orders are 1:2, 2:3 and 1:3.
class StuckClientsTest : public HandlerFixture {
 protected:
  StuckClientsTest() {
    ServeAll(registry, parts);
    records.push_back(quorate::testing::PartitionRecord(OrdersId(), 2, {1, 3}));
    SetImage(records);
  }
  void RejectProduce(int32_t partition) {
    kafka::ProduceRequest request;
    request.acks = -1;
    auto& topic = request.topic_data.emplace_back();
    topic.name = "orders";
    auto& data = topic.partition_data.emplace_back();
    data.index = partition;
    data.records = kafka::Records(SharedBytes::Copy("batch"));
    Send(request, 9);
    ASSERT_EQ(replicas.appends.size(), 1u);
    AppendOutcome outcome;
    outcome.status = kafka::KafkaStatus(KafkaError::kNotLeaderOrFollower);
    replicas.appends.front().second(outcome);
    replicas.appends.clear();
  }
  void Fetch(int32_t partition, NodeId preferred_replica) {
    replicas.answer_fetch = [partition, preferred_replica](const FetchSpec&) {
      FetchResult result;
      result.partitions.emplace_back().partition = Orders(partition);
      result.partitions.back().preferred_replica = preferred_replica;
      return result;
    };
    kafka::FetchRequest request;
    request.rack_id = "rack";
    auto& topic = request.topics.emplace_back();
    topic.topic = "orders";
    topic.partitions.emplace_back().partition = partition;
    EXPECT_TRUE(Send(request, 11)->answered);
  }
  Leaders AskForLeaders() {
    kafka::MetadataRequest request;
    request.topics.emplace().emplace_back().name = "orders";
    const auto response = Call<kafka::MetadataResponse>(request, 12);
    Leaders leaders;
    for (const auto& partition : response.topics.at(0).partitions) {
      EXPECT_EQ(partition.error_code == Code(KafkaError::kLeaderNotAvailable),
                partition.leader_id == -1);
      leaders.push_back(partition.leader_id);
    }
    return leaders;
  }

  const Leaders true_leaders{1, 2, 1};
  std::vector<std::string> records = BaseRecords();
};

TEST_F(StuckClientsTest, AProducerThatKeepsComingToTheWrongBrokerSeesNoLeaderOnce) {
  RejectProduce(1);
  loop.Advance(kStuckAfter);
  EXPECT_EQ(AskForLeaders(), true_leaders) << "one rejection is a normal change of leaders";
  RejectProduce(1);
  EXPECT_EQ(AskForLeaders(), (Leaders{1, -1, 1}));
  RejectProduce(1);
  EXPECT_EQ(AskForLeaders(), true_leaders);
}

TEST_F(StuckClientsTest, RejectionsCountOnlyWithinOneLeaderEpoch) {
  RejectProduce(1);
  loop.Advance(kStuckAfter);
  records.push_back(quorate::testing::IsrRecord(OrdersId(), 1, {2, 3}, 3));
  records.push_back(quorate::testing::IsrRecord(OrdersId(), 1, {2, 3}, 2));
  SetImage(records);
  RejectProduce(1);
  EXPECT_EQ(AskForLeaders(), true_leaders);
}

TEST_F(StuckClientsTest, ALeaderThatIsNotReadyStillNamesItself) {
  RejectProduce(0);
  loop.Advance(kStuckAfter);
  RejectProduce(0);
  EXPECT_EQ(AskForLeaders(), true_leaders);
}

TEST_F(StuckClientsTest, AConsumerThatStaysWithAFencedFollowerSeesNoLeadersOfItsPartitionsOnce) {
  Fetch(2, NodeId(3));
  EXPECT_EQ(AskForLeaders(), true_leaders);
  loop.Advance(kStuckAfter);
  EXPECT_EQ(AskForLeaders(), (Leaders{1, -1, -1}));
  EXPECT_EQ(AskForLeaders(), true_leaders);
}

TEST_F(StuckClientsTest, AConsumerThatReturnsOrHasALiveFollowerSeesAllLeaders) {
  Fetch(0, NodeId(2));
  Fetch(2, NodeId(3));
  EXPECT_EQ(AskForLeaders(), true_leaders);
  Fetch(2, kNoNode);
  loop.Advance(kStuckAfter);
  EXPECT_EQ(AskForLeaders(), true_leaders);
}

TEST_F(StuckClientsTest, ConnectionsAreSeparateAndClosedOnesAreForgotten) {
  StuckClients stuck;
  const MetadataImage& image = *images.image();
  const MonoTime later = loop.Now() + kStuckAfter;
  for (const MonoTime now : {loop.Now(), later}) stuck.OnNotLeader(8, Orders(1), image, now);
  stuck.OnFetched(8, Orders(2), NodeId(3), image);
  for (const uint64_t other : {7, 9}) {
    EXPECT_TRUE(stuck.Take(other, image, NodeId(1), later).partitions.empty());
    stuck.OnClosed(other);
  }
  EXPECT_EQ(stuck.size(), 2u);
  stuck.OnClosed(8);
  EXPECT_EQ(stuck.size(), 0u);
}

TEST_F(StuckClientsTest, EntriesAreBounded) {
  StuckClients stuck;
  for (uint64_t connection = 0; connection <= StuckClients::kMaxEntries; ++connection) {
    stuck.OnNotLeader(connection, Orders(1), *images.image(), loop.Now());
    stuck.OnFetched(connection, Orders(2), NodeId(3), *images.image());
  }
  EXPECT_EQ(stuck.size(), 2u);
}

}  // namespace
}  // namespace quorate
