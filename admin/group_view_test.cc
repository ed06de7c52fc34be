#include "admin/group_view.h"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <atomic>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "admin/group_changes.h"
#include "admin/nodes.h"
#include "client/blocking/blocking_brokers.h"
#include "client/blocking/testing/answering_broker.h"
#include "client/blocking/testing/strange_servers.h"
#include "proto/kafka/messages/consumer_group_describe.h"
#include "proto/kafka/messages/describe_cluster.h"
#include "proto/kafka/messages/describe_groups.h"
#include "proto/kafka/messages/describe_share_group_offsets.h"
#include "proto/kafka/messages/describe_topic_partitions.h"
#include "proto/kafka/messages/list_groups.h"
#include "proto/kafka/messages/list_offsets.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/messages/offset_fetch.h"
#include "proto/kafka/messages/share_group_describe.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr int kTimeoutMs = 20'000;
constexpr char kGroup[] = "billing";

// What a partition's leader tells of it.
struct Log {
  int32_t leader = -1;  // nobody
  int64_t begin = 0;
  int64_t stable_end = 0;
  int64_t end = 0;
  WallMillis newest = -1;
};

// Two brokers, 1 and 2; the second coordinates the group.
class GroupViewTest : public testing::Test {
 protected:
  void SetUp() override {
    for (const int32_t id : {1, 2}) {
      AnsweringBroker& broker = brokers[id];
      broker.On<kafka::MetadataRequest>([this](const auto& request) { return Metadata(request); });
      broker.On<kafka::ListOffsetsRequest>(
          [this, id](const auto& request) { return Offsets(id, request); });
      broker.Say<kafka::DescribeGroupsRequest>(Described(KafkaError::kNotCoordinator));
    }
  }

  BlockingBrokers Clients() {
    return BlockingBrokers(ClusterAccess::WithoutLogin(""),
                           {{1, brokers[1].address()}, {2, brokers[2].address()}}, kTimeoutMs);
  }

  static kafka::DescribeGroupsResponse Described(KafkaError error, const std::string& state = "") {
    kafka::DescribeGroupsResponse response;
    auto& group = response.groups.emplace_back();
    group.group_id = kGroup;
    group.group_state = state;
    group.error_code = Code(error);
    return response;
  }

  kafka::MetadataResponse Metadata(const kafka::MetadataRequest& request) const {
    kafka::MetadataResponse response;
    for (const auto& asked : request.topics.value()) {
      auto& topic = response.topics.emplace_back();
      topic.name = asked.name;
      for (const auto& [name, log] : logs) {
        if (name.first != asked.name) continue;
        auto& partition = topic.partitions.emplace_back();
        partition.partition_index = name.second;
        partition.leader_id = log.leader;
        partition.replica_nodes = {7};
      }
      if (topic.partitions.empty()) topic.error_code = Code(KafkaError::kUnknownTopicOrPartition);
    }
    return response;
  }

  kafka::ListOffsetsResponse Offsets(int32_t broker,
                                     const kafka::ListOffsetsRequest& request) const {
    kafka::ListOffsetsResponse response;
    for (const auto& topic : request.topics) {
      auto& answer = response.topics.emplace_back();
      answer.name = topic.name;
      for (const auto& asked : topic.partitions) {
        const Log& log = logs.at({topic.name, asked.partition_index});
        auto& partition = answer.partitions.emplace_back();
        partition.partition_index = asked.partition_index;
        if (log.leader != broker) partition.error_code = Code(KafkaError::kNotLeaderOrFollower);
        const int64_t end = request.isolation_level == 1 ? log.stable_end : log.end;
        partition.offset = asked.timestamp == -2 ? log.begin : end;
        partition.timestamp = asked.timestamp == -3 ? log.newest : -1;
        // Records of a time: only the newest is known here.
        if (asked.timestamp >= 0) partition.offset = log.newest >= asked.timestamp ? end - 1 : -1;
      }
    }
    return response;
  }

  Gaps gaps;
  std::map<PartitionName, Log> logs;
  std::map<int32_t, AnsweringBroker> brokers;
};

// Partition 1 of "orders", as consumers tell each other.
SharedBytes AssignmentOfOrders1() {
  return SharedBytes::FromString(
      std::string("\0\0"
                  "\0\0\0\1"
                  "\0\6orders"
                  "\0\0\0\1"
                  "\0\0\0\1"
                  "\0\0\0\0",
                  26));
}

TEST(GroupPlace, CountsWhatWaitsAndWhatWasDeletedUnread) {
  const GroupPlace behind{.committed = 5, .committed_epoch = 0, .begin = 2, .end = 9};
  EXPECT_EQ(behind.lag(), 4);
  EXPECT_EQ(behind.lost(), 0);
  const GroupPlace late{.committed = 5, .committed_epoch = 0, .begin = 7, .end = 9};
  EXPECT_EQ(late.lost(), 2);
  const GroupPlace nothing{.committed = -1, .committed_epoch = -1, .begin = 7, .end = 9};
  EXPECT_EQ(nothing.lost(), 0);
  EXPECT_EQ(nothing.lag(), 2);
}

TEST_F(GroupViewTest, ListsTheBrokersThatAreUp) {
  kafka::DescribeClusterResponse cluster;
  for (const int32_t id : {2, 1}) {
    auto& broker = cluster.brokers.emplace_back();
    broker.broker_id = id;
    broker.host = "kafka-" + std::to_string(id);
    broker.port = 9090 + id;
  }
  brokers[1].Say<kafka::DescribeClusterRequest>(cluster);
  BlockingBrokers clients = Clients();
  const auto found = BrokersOf(clients.At(1));
  ASSERT_TRUE(found.ok()) << found.status();
  EXPECT_EQ(*found, (std::map<int32_t, std::string>{{1, "kafka-1:9091"}, {2, "kafka-2:9092"}}));
}

TEST_F(GroupViewTest, SaysWhyTheBrokersAreNotKnown) {
  kafka::DescribeClusterResponse refusal;
  refusal.error_code = Code(KafkaError::kClusterAuthorizationFailed);
  brokers[1].Say<kafka::DescribeClusterRequest>(refusal);
  BlockingBrokers clients = Clients();
  EXPECT_EQ(kafka::CarriedError(BrokersOf(clients.At(1)).status()),
            KafkaError::kClusterAuthorizationFailed);
}

TEST(BlockingBrokers, ReconnectAfterAConnectionEnds) {
  AnsweringBroker broker;
  BlockingBrokers clients(ClusterAccess::WithoutLogin(""), {{1, broker.address()}}, kTimeoutMs);
  EXPECT_TRUE(SupportedApis(clients.At(1)).ok());
  // There is no answer to this one, so the broker ends the connection.
  EXPECT_FALSE(clients.At(1).Call(kafka::MetadataRequest(), kTimeoutMs).ok());
  EXPECT_TRUE(SupportedApis(clients.At(1)).ok());
}

TEST(BlockingBrokers, DoNotTryAgainWhoCouldNotBeReached) {
  const Door door(Door::Kind::kShut);
  BlockingBrokers clients(ClusterAccess::WithoutLogin(""), {{1, door.address()}}, kTimeoutMs);
  EXPECT_TRUE(absl::IsUnavailable(clients.Reach(1)));
  ASSERT_EQ(listen(door.descriptor(), 1), 0);  // now it would take connections
  EXPECT_TRUE(absl::IsUnavailable(clients.Reach(1)));
  EXPECT_TRUE(absl::IsUnavailable(SupportedApis(clients).status()));
}

TEST(BlockingBrokers, NameTheFirstThatCanBeReached) {
  const Door shut(Door::Kind::kShut);
  AnsweringBroker broker;
  BlockingBrokers clients(ClusterAccess::WithoutLogin(""),
                          {{1, shut.address()}, {2, broker.address()}}, kTimeoutMs);
  EXPECT_TRUE(SupportedApis(clients).ok());
  EXPECT_TRUE(absl::IsUnavailable(clients.Reach(3)));
  BlockingBrokers none(ClusterAccess::WithoutLogin(""), {}, kTimeoutMs);
  EXPECT_TRUE(absl::IsUnavailable(SupportedApis(none).status()));
}

TEST_F(GroupViewTest, ReadsEndsFromTheLeaders) {
  logs[{"orders", 0}] = {.leader = 1, .begin = 3, .stable_end = 8, .end = 9};
  logs[{"orders", 1}] = {.leader = 2, .begin = 0, .stable_end = 4, .end = 4};
  logs[{"orders", 2}] = {};  // without a leader
  std::map<PartitionName, GroupPlace> places;
  for (const auto& [name, log] : logs) places[name];
  places[{"gone", 0}];
  BlockingBrokers clients = Clients();
  ASSERT_TRUE(ReadEnds(clients, &places).Take(&gaps).ok());
  const auto ends = [&places](const std::string& topic, int32_t number) {
    const GroupPlace& place = places.at({topic, number});
    return std::vector<int64_t>{place.begin, place.stable_end, place.end};
  };
  EXPECT_EQ(ends("orders", 0), (std::vector<int64_t>{3, 8, 9}));
  EXPECT_EQ(ends("orders", 1), (std::vector<int64_t>{0, 4, 4}));
  EXPECT_EQ(ends("orders", 2), (std::vector<int64_t>{-1, -1, -1}));
  EXPECT_EQ(ends("gone", 0), (std::vector<int64_t>{-1, -1, -1}));
  EXPECT_EQ(places.size(), 4u);
  EXPECT_EQ(gaps, Gaps{"offsets of orders/2: no leader; the replicas are on broker 7"});
}

TEST_F(GroupViewTest, FindsOffsetsByTimeAndTheNewestRecord) {
  logs[{"orders", 0}] = {.leader = 1, .begin = 0, .stable_end = 9, .end = 9, .newest = 500};
  logs[{"orders", 1}] = {.leader = 2, .begin = 0, .stable_end = 4, .end = 4, .newest = 700};
  logs[{"orders", 2}] = {};
  const std::vector<PartitionName> all = {{"orders", 0}, {"orders", 1}, {"orders", 2}};
  BlockingBrokers clients = Clients();
  const auto since = OffsetsSince(clients, all, 600).Take(&gaps);
  ASSERT_TRUE(since.ok()) << since.status();
  EXPECT_EQ(*since, (std::map<PartitionName, int64_t>{{{"orders", 0}, -1}, {{"orders", 1}, 3}}));
  EXPECT_EQ(NewestRecord(clients, all).Take(&gaps).value(), 700);
  EXPECT_EQ(NewestRecord(clients, {{"orders", 2}}).Take(&gaps).value(), -1);
  EXPECT_TRUE(OffsetsSince(clients, {}, 600).Take(&gaps).value().empty());
}

TEST_F(GroupViewTest, ListsTheGroupsOfABroker) {
  kafka::ListGroupsResponse response;
  auto& group = response.groups.emplace_back();
  group.group_id = kGroup;
  group.group_state = "Empty";
  brokers[2].Say<kafka::ListGroupsRequest>(response);
  BlockingBrokers clients = Clients();
  brokers[1].Say<kafka::ListGroupsRequest>({});
  const GroupList list = ListGroups(clients).Take(&gaps);
  ASSERT_TRUE(list.status.ok()) << list.status;
  ASSERT_EQ(list.groups.size(), 1u);
  EXPECT_EQ(list.groups[0].id, kGroup);
  EXPECT_EQ(list.groups[0].state, "Empty");
  EXPECT_EQ(list.groups[0].coordinator, 2);
  response.error_code = Code(KafkaError::kCoordinatorLoadInProgress);
  brokers[2].Say<kafka::ListGroupsRequest>(response);
  EXPECT_EQ(kafka::CarriedError(ListGroups(clients).Take(&gaps).status),
            KafkaError::kCoordinatorLoadInProgress);
}

TEST_F(GroupViewTest, ShowsWhoIsInAGroupAndHowFarItIs) {
  kafka::DescribeGroupsResponse described = Described(KafkaError::kNone, "Stable");
  described.groups[0].protocol_type = "consumer";
  described.groups[0].protocol_data = "range";
  auto& member = described.groups[0].members.emplace_back();
  member.member_id = "m-1";
  member.client_id = "app";
  member.client_host = "/10.0.0.7";
  member.group_instance_id = "static-1";
  member.member_assignment = AssignmentOfOrders1();
  brokers[2].Say<kafka::DescribeGroupsRequest>(described);
  kafka::OffsetFetchResponse fetched;
  auto& topic = fetched.groups.emplace_back().topics.emplace_back();
  topic.name = "orders";
  auto& committed = topic.partitions.emplace_back();
  committed.partition_index = 0;
  committed.committed_offset = 5;
  committed.committed_leader_epoch = 2;
  brokers[2].Say<kafka::OffsetFetchRequest>(fetched);
  logs[{"orders", 0}] = {.leader = 1, .begin = 0, .stable_end = 8, .end = 8};
  logs[{"orders", 1}] = {.leader = 2, .begin = 0, .stable_end = 4, .end = 4};

  BlockingBrokers clients = Clients();
  const auto view = ViewGroup(clients, kGroup).Take(&gaps);
  ASSERT_TRUE(view.ok()) << view.status();
  EXPECT_EQ(view->id, kGroup);
  EXPECT_EQ(view->state, "Stable");
  EXPECT_EQ(view->assignor, "range");
  EXPECT_EQ(view->coordinator, 2);
  ASSERT_EQ(view->members.size(), 1u);
  EXPECT_EQ(view->members[0].host, "10.0.0.7");
  EXPECT_EQ(view->members[0].instance_id, "static-1");
  EXPECT_EQ(view->members[0].partitions, (std::vector<PartitionName>{{"orders", 1}}));
  ASSERT_EQ(view->positions.size(), 2u);
  EXPECT_EQ(view->positions.at({"orders", 0}).committed, 5);
  EXPECT_EQ(view->positions.at({"orders", 0}).committed_epoch, 2);
  EXPECT_EQ(view->positions.at({"orders", 1}).committed, -1);
  EXPECT_EQ(view->lag(), 3 + 4);
}

TEST_F(GroupViewTest, KnowsThatThereIsNoSuchGroup) {
  for (const auto& answer :
       {Described(KafkaError::kGroupIdNotFound), Described(KafkaError::kNone, "Dead")}) {
    brokers[2].Say<kafka::DescribeGroupsRequest>(answer);
    BlockingBrokers clients = Clients();
    const absl::Status status = ViewGroup(clients, kGroup).Take(&gaps).status();
    EXPECT_TRUE(absl::IsNotFound(status)) << status;
  }
}

// The brokers of the other tests are older than ConsumerGroupDescribe.
TEST_F(GroupViewTest, AsksForBothTypesOfGroup) {
  using Request = kafka::ConsumerGroupDescribeRequest;
  using enum KafkaError;
  kafka::ApiVersionsResponse apis;
  apis.is_quorate = true;
  apis.api_keys.push_back({Request::kApiKey, 0, 1});
  brokers[2].Say<kafka::ApiVersionsRequest>(apis);
  kafka::OffsetFetchResponse offsets;
  offsets.groups.emplace_back();
  brokers[2].Say<kafka::OffsetFetchRequest>(offsets);
  BlockingBrokers clients = Clients();
  const auto view = [&](KafkaError first, KafkaError classic, KafkaError again) {
    brokers[2].Say<kafka::DescribeGroupsRequest>(Described(classic, "Empty"));
    brokers[2].On<Request>([next = std::make_shared<KafkaError>(first), again](const Request&) {
      kafka::ConsumerGroupDescribeResponse response;
      response.groups.emplace_back().error_code = Code(std::exchange(*next, again));
      return response;
    });
    return ViewGroup(clients, kGroup).Take(&gaps);
  };
  EXPECT_EQ(view(kNone, kNone, kGroupIdNotFound)->type(), "consumer");
  EXPECT_EQ(view(kGroupIdNotFound, kNone, kNone)->type(), "classic");
  EXPECT_EQ(view(kUnsupportedVersion, kNone, kNone)->type(), "classic");
  EXPECT_EQ(view(kGroupIdNotFound, kGroupIdNotFound, kNone)->type(), "consumer");
  EXPECT_TRUE(
      absl::IsNotFound(view(kGroupIdNotFound, kGroupIdNotFound, kGroupIdNotFound).status()));
  EXPECT_EQ(kafka::ErrorFor(view(kTopicAuthorizationFailed, kNone, kNone).status()),
            kTopicAuthorizationFailed);
}

TEST_F(GroupViewTest, AShareGroupHasStartOffsetsAndTheLagThatItsCoordinatorReports) {
  kafka::ApiVersionsResponse apis;
  apis.is_quorate = true;
  for (const int16_t key :
       {kafka::ConsumerGroupDescribeRequest::kApiKey, kafka::ShareGroupDescribeRequest::kApiKey,
        kafka::DescribeShareGroupOffsetsRequest::kApiKey})
    apis.api_keys.push_back({key, 0, 1});
  brokers[2].Say<kafka::ApiVersionsRequest>(apis);
  kafka::ConsumerGroupDescribeResponse consumers;
  consumers.groups.emplace_back().error_code = Code(KafkaError::kGroupIdNotFound);
  brokers[2].Say<kafka::ConsumerGroupDescribeRequest>(consumers);
  brokers[2].Say<kafka::DescribeGroupsRequest>(Described(KafkaError::kGroupIdNotFound));
  kafka::ShareGroupDescribeResponse share;
  share.groups.emplace_back().members.emplace_back().assignment.topic_partitions = {
      {Uuid(), "orders", {0, 1}}};
  brokers[2].Say<kafka::ShareGroupDescribeRequest>(share);
  kafka::DescribeShareGroupOffsetsResponse offsets;
  auto& topic = offsets.groups.emplace_back().topics.emplace_back();
  topic.topic_name = "orders";
  topic.partitions.emplace_back().start_offset = 4;
  topic.partitions[0].lag = 3;
  brokers[2].Say<kafka::DescribeShareGroupOffsetsRequest>(offsets);
  logs[{"orders", 0}] = logs[{"orders", 1}] = {.leader = 1, .stable_end = 9, .end = 9};
  BlockingBrokers clients = Clients();
  const auto view = ViewGroup(clients, kGroup).Take(&gaps);
  ASSERT_TRUE(view.ok()) << view.status();
  EXPECT_EQ(view->type(), "share");
  EXPECT_EQ(view->positions.at({"orders", 0}).committed, 4);
  EXPECT_EQ(view->lag(), 3);  // Partition 1 has no start offset yet.
  EXPECT_TRUE(CheckWholeTopics(*view, {{"orders", 0}}).ok());
  EXPECT_FALSE(CheckWholeTopics(*view, {{"orders", 1}}).ok());
}

TEST_F(GroupViewTest, TellsAGroupWithoutACoordinatorFromNone) {
  BlockingBrokers clients = Clients();
  const absl::Status never = ViewGroup(clients, kGroup).Take(&gaps).status();
  EXPECT_TRUE(absl::IsNotFound(never)) << never;  // there was no group in this cluster so far
  logs[{"__consumer_offsets", 0}] = {};
  const absl::Status moving = ViewGroup(clients, kGroup).Take(&gaps).status();
  EXPECT_TRUE(absl::IsUnavailable(moving)) << moving;
  // Neither question made the topic of groups.
  for (const auto& request : brokers[1].Asked<kafka::MetadataRequest>()) {
    EXPECT_FALSE(request.allow_auto_topic_creation);
  }
}

TEST_F(GroupViewTest, DoesNotDenyAGroupThatASilentBrokerMayHave) {
  const Door shut(Door::Kind::kShut);
  BlockingBrokers clients(ClusterAccess::WithoutLogin(""),
                          {{1, brokers[1].address()}, {2, shut.address()}}, kTimeoutMs);
  const absl::Status status = ViewGroup(clients, kGroup).Take(&gaps).status();
  EXPECT_TRUE(absl::IsUnavailable(status)) << status;
}

TEST_F(GroupViewTest, ALoadingCoordinatorIsNotAMissingGroup) {
  brokers[2].Say<kafka::DescribeGroupsRequest>(Described(KafkaError::kCoordinatorLoadInProgress));
  BlockingBrokers clients = Clients();
  EXPECT_EQ(kafka::CarriedError(ViewGroup(clients, kGroup).Take(&gaps).status()),
            KafkaError::kCoordinatorLoadInProgress);
}

TEST_F(GroupViewTest, WaitsForACoordinatorThatLagsOrLoads) {
  logs[{"__consumer_offsets", 0}] = {.leader = 2};
  brokers[1].Say<kafka::DescribeTopicPartitionsRequest>({});
  brokers[1].Say<kafka::DescribeClusterRequest>({});
  std::atomic<int> calls = 0;
  brokers[2].On<kafka::DescribeGroupsRequest>([&calls](const auto&) {
    using enum KafkaError;
    ++calls;
    return Described(calls == 1   ? kNotCoordinator
                     : calls == 2 ? kCoordinatorLoadInProgress
                                  : kGroupIdNotFound);
  });
  BlockingBrokers clients = Clients();
  const absl::Status status = ViewGroup(clients, kGroup).Take(&gaps).status();
  EXPECT_TRUE(absl::IsNotFound(status)) << status;
  EXPECT_EQ(gaps, Gaps());
}

TEST_F(GroupViewTest, WaitsForALeaderThatLags) {
  const PartitionName name("orders", 0);
  logs[name] = {.leader = 2, .end = 9};
  std::atomic<int> calls = 0;
  brokers[2].On<kafka::ListOffsetsRequest>([this, &calls](const auto& request) {
    auto response = Offsets(2, request);
    if (++calls < 3)
      response.topics[0].partitions[0].error_code = Code(KafkaError::kUnknownTopicOrPartition);
    return response;
  });
  BlockingBrokers clients = Clients();
  EXPECT_EQ(OffsetsSince(clients, {name}, kLatest).Take(&gaps).value()[name], 9);
  EXPECT_EQ(gaps, Gaps());
}

TEST_F(GroupViewTest, FollowsALeaderThatHasMoved) {
  const PartitionName name("orders", 0);
  logs[name] = {.leader = 2, .end = 9};
  std::atomic<int> calls = 0;
  brokers[1].On<kafka::MetadataRequest>([this, &calls](const auto& request) {
    auto response = Metadata(request);
    if (++calls == 1) response.topics[0].partitions[0].leader_id = 1;
    return response;
  });
  BlockingBrokers clients = Clients();
  EXPECT_EQ(OffsetsSince(clients, {name}, kLatest).Take(&gaps).value()[name], 9);
  EXPECT_EQ(gaps, Gaps());
}

TEST_F(GroupViewTest, AllOperationsShareOneBudgetOfRetries) {
  logs[{"orders", 0}] = {.leader = 2};
  brokers[2].On<kafka::ListOffsetsRequest>(
      [this](const auto& request) { return Offsets(1, request); });
  BlockingBrokers clients = Clients();
  size_t requests[2];
  for (size_t& count : requests) {
    EXPECT_TRUE(OffsetsSince(clients, {{"orders", 0}}, kLatest).Take(&gaps).value().empty());
    EXPECT_EQ(std::exchange(gaps, {}).size(), 1u);
    count = brokers[2].Asked<kafka::ListOffsetsRequest>().size();
  }
  EXPECT_GT(requests[0], 1u);
  EXPECT_EQ(requests[1], requests[0] + 1);
}

TEST_F(GroupViewTest, PlansEachKindOfReset) {
  using Kind = OffsetGoal::Kind;
  const PartitionName name("orders", 0);
  logs[name] = {.leader = 1, .begin = 3, .stable_end = 9, .end = 9, .newest = 500};
  BlockingBrokers clients = Clients();
  GroupView view;
  const auto plan = [&](int64_t committed, Kind kind, int64_t value) {
    view.positions[name].committed = committed;
    const PlannedOffset one = PlanReset(clients, view, {{name, value}}, {kind, value})->at(name);
    return std::pair<int, int>(one.offset, one.wanted);
  };
  EXPECT_EQ(plan(5, Kind::kEarliest, 0), std::pair(3, 3));
  EXPECT_EQ(plan(5, Kind::kLatest, 0), std::pair(9, 9));
  EXPECT_EQ(plan(5, Kind::kOffset, 20), std::pair(9, 20));
  EXPECT_EQ(plan(5, Kind::kShift, -4), std::pair(3, 1));
  EXPECT_EQ(plan(5, Kind::kSince, 400), std::pair(8, 8));
  EXPECT_EQ(plan(5, Kind::kSince, 600), std::pair(9, -1));
  EXPECT_EQ(plan(9, Kind::kRewind, 400), std::pair(8, 8));
  EXPECT_EQ(plan(5, Kind::kRewind, 400), std::pair(5, 5));
  EXPECT_EQ(plan(5, Kind::kRewind, 600), std::pair(5, 5));
  EXPECT_EQ(plan(-1, Kind::kCurrent, 0), std::pair(9, 9));
  EXPECT_TRUE(absl::IsFailedPrecondition(
      PlanReset(clients, view, {{name, 0}}, {Kind::kShift, 1}).status()));
  EXPECT_TRUE(
      absl::IsUnavailable(PlanReset(clients, view, {{{"gone", 0}, 0}}, {Kind::kLatest}).status()));
}

}  // namespace
}  // namespace quorate
