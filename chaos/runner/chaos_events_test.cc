#include "chaos/runner/chaos_events.h"

#include <gtest/gtest.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <ctime>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "client/blocking/testing/answering_broker.h"
#include "client/blocking/testing/answering_web.h"
#include "node/stop_signal.h"
#include "proto/kafka/messages/consumer_group_describe.h"
#include "proto/kafka/messages/describe_cluster.h"
#include "proto/kafka/messages/describe_groups.h"
#include "proto/kafka/messages/describe_quorum.h"
#include "proto/kafka/messages/find_coordinator.h"
#include "proto/kafka/messages/init_producer_id.h"
#include "proto/kafka/messages/leave_group.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using Lines = std::vector<std::string>;

constexpr char kBrokers[] = "GET /v1/brokers";

// Brokers 1 and 2 and their control server. Broker 1 leads and coordinates all until it is paused
// or halted, then 2 does.
class ChaosEventsTest : public testing::Test {
 protected:
  void SetUp() override {
    for (AnsweringBroker* const broker : {&one, &two}) {
      broker->On<kafka::MetadataRequest>([this](const auto& request) { return Metadata(request); });
      broker->On<kafka::FindCoordinatorRequest>([this](const auto&) { return Coordinator(); });
      kafka::DescribeQuorumResponse quorum;
      quorum.topics.emplace_back().partitions.emplace_back().leader_id = 2;
      broker->Say<kafka::DescribeQuorumRequest>(quorum);
      broker->Say<kafka::DescribeClusterRequest>({});
    }
  }
  // Takes back the signal of EndWaits.
  void TearDown() override {
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    const timespec none{};
    while (sigtimedwait(&set, nullptr, &none) == SIGTERM) {
    }
  }

  HttpResponse Answer(const HttpMessage& request) {
    if (request.target == "/v1/brokers") {
      return {.status = 200,
              .body = R"({"brokers":[")" + one.address() + R"(",")" + two.address() + R"("]})"};
    }
    const bool takes_out = request.target.starts_with("/v1/nodes/1/pause") ||
                           request.target.starts_with("/v1/nodes/1/halt");
    if (takes_out && somebody_takes_over) leader = 2;
    if (takes_out && !somebody_takes_over) EndWaits();
    return {.status = 200, .body = "{}"};
  }
  // As a person does who has waited enough.
  static void EndWaits() { kill(getpid(), SIGTERM); }

  kafka::MetadataResponse Metadata(const kafka::MetadataRequest& request) const {
    kafka::MetadataResponse response;
    for (const auto& [id, at] : {std::pair(2, two.endpoint()), {1, one.endpoint()}}) {
      auto& broker = response.brokers.emplace_back();
      broker.node_id = id;
      broker.host = at.host;
      broker.port = at.port;
    }
    for (const auto& asked : request.topics.value()) {
      auto& topic = response.topics.emplace_back();
      topic.name = asked.name;
      if (asked.name != "orders") topic.error_code = Code(KafkaError::kUnknownTopicOrPartition);
      if (asked.name != "orders") continue;
      auto& partition = topic.partitions.emplace_back();
      partition.leader_id = leader;
      partition.isr_nodes = in_sync;
    }
    return response;
  }
  kafka::FindCoordinatorResponse Coordinator() const {
    kafka::FindCoordinatorResponse response;
    auto& found = response.coordinators.emplace_back();
    const AnsweringBroker& broker = leader == 1 ? one : two;
    found.node_id = leader;
    found.host = broker.endpoint().host;
    found.port = broker.endpoint().port;
    return response;
  }
  static kafka::DescribeGroupsResponse Group(const Lines& members) {
    kafka::DescribeGroupsResponse response;
    auto& group = response.groups.emplace_back();
    for (const std::string& id : members) group.members.emplace_back().member_id = id;
    return response;
  }

  absl::StatusOr<std::string> Do(const std::string& name, const std::string& target,
                                 bool anyway = false) {
    return DoChaosEvent(control, {name, target, anyway});
  }
  void ExpectInvalid(const std::string& name, const std::string& target) {
    const absl::Status status = Do(name, target).status();
    EXPECT_TRUE(absl::IsInvalidArgument(status)) << name << " " << target << ": " << status;
  }
  // What the control server was told, without the questions for brokers.
  Lines Told() const {
    Lines lines = web.Asked();
    std::erase(lines, kBrokers);
    return lines;
  }

  const StopSignal signals{StopSignal::Kind::kProcess};  // first: no thread takes one
  std::atomic<int32_t> leader = 1;
  std::vector<int32_t> in_sync = {1, 2};
  bool somebody_takes_over = true;
  AnsweringBroker one;
  AnsweringBroker two;
  AnsweringWeb web{[this](const HttpMessage& request) { return Answer(request); }};
  const ChaosControl control{web.url()};
};

TEST_F(ChaosEventsTest, KnowsItsNames) {
  const Lines names = ChaosEventNames();
  EXPECT_EQ(std::count(names.begin(), names.end(), "move-leader"), 1);
  for (const std::string& name : names) EXPECT_TRUE(IsChaosEvent(name)) << name;
  EXPECT_FALSE(IsChaosEvent("explode"));
  ExpectInvalid("explode", "1");
  EXPECT_TRUE(web.Asked().empty());
}

TEST_F(ChaosEventsTest, OrdersANodeByItsNumberOrWhatItDoes) {
  const std::vector<std::pair<std::string, int>> targets = {{"2", 2},
                                                            {"controller", 2},
                                                            {"leader:orders/0", 1},
                                                            {"leader:orders", 1},
                                                            {"coordinator:billing", 1}};
  for (const auto& [target, node] : targets) {
    const auto done = Do("kill", target);
    ASSERT_TRUE(done.ok()) << target << ": " << done.status();
    EXPECT_EQ(*done, "Node " + std::to_string(node) + " was killed with SIGKILL, and restarts");
    EXPECT_EQ(Told().back(), "POST /v1/nodes/" + std::to_string(node) + "/kill");
  }
  EXPECT_TRUE(Do("pause", "2", /*anyway=*/true).ok());
  EXPECT_EQ(Told().back(), "POST /v1/nodes/2/pause?anyway=1");
}

TEST_F(ChaosEventsTest, RefusesTargetsThatNameNobody) {
  for (const char* target :
       {"", "everybody", "leader", "leader:", "leader:orders/x", "coordinator:", "controller:2"}) {
    ExpectInvalid("kill", target);
  }
  EXPECT_TRUE(absl::IsNotFound(Do("kill", "leader:orders/7").status()));
  EXPECT_EQ(kafka::CarriedError(Do("kill", "leader:gone/0").status()),
            KafkaError::kUnknownTopicOrPartition);
  leader = -1;
  for (const char* name : {"kill", "move-leader"}) {
    const absl::Status status =
        Do(name, name == std::string("kill") ? "leader:orders/0" : "orders/0").status();
    EXPECT_TRUE(absl::IsUnavailable(status)) << status;
  }
  EXPECT_TRUE(Told().empty());
}

TEST_F(ChaosEventsTest, MovesALeaderAndACoordinator) {
  for (const auto& [name, target] :
       {std::pair("move-leader", "orders/0"), {"move-coordinator", "billing"}}) {
    leader = 1;
    const size_t before = Told().size();
    const auto done = Do(name, target);
    ASSERT_TRUE(done.ok()) << done.status();
    EXPECT_EQ(*done, "Node 2 took over from node 1");
    Lines told = Told();
    told.erase(told.begin(), told.begin() + static_cast<int64_t>(before));
    EXPECT_EQ(told, (Lines{"POST /v1/nodes/1/pause?quiet=1",
                           std::string("POST /v1/failures ") + name + " " + target,
                           "POST /v1/nodes/1/resume"}));
  }
}

TEST_F(ChaosEventsTest, SaysThatNobodyTookOverAndLetsTheLeaderGoOn) {
  somebody_takes_over = false;
  const absl::Status status = Do("move-leader", "orders/0").status();
  EXPECT_TRUE(absl::IsDeadlineExceeded(status)) << status;
  EXPECT_EQ(Told().back(), "POST /v1/nodes/1/resume");
}

TEST_F(ChaosEventsTest, LosesTheTailOfALeaderWhoseFollowersStandStill) {
  const auto done = Do("lose-tail", "orders/0");
  ASSERT_TRUE(done.ok()) << done.status();
  EXPECT_EQ(*done, "Node 1 crashed with unreplicated records, and node 2 took over");
  EXPECT_EQ(Told(),
            (Lines{"POST /v1/nodes/2/pause?anyway=1&quiet=1",
                   "POST /v1/nodes/1/halt?anyway=1&quiet=1", "POST /v1/failures lose-tail orders/0",
                   "POST /v1/nodes/2/resume", "POST /v1/nodes/1/start"}));
}

TEST_F(ChaosEventsTest, LosesNoTailIfNobodyCouldTakeOver) {
  in_sync = {1};
  EndWaits();
  const absl::Status status = Do("lose-tail", "orders/0").status();
  EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
  EXPECT_TRUE(Told().empty());
}

TEST_F(ChaosEventsTest, ExpiresTheFirstMemberOfAGroup) {
  one.Say<kafka::DescribeGroupsRequest>(Group({"m-1", "m-2"}));
  one.Say<kafka::LeaveGroupRequest>({});
  const auto done = Do("expire", "billing");
  ASSERT_TRUE(done.ok()) << done.status();
  EXPECT_EQ(*done, "m-1 is no longer a member of billing");
  const auto left = one.Asked<kafka::LeaveGroupRequest>();
  ASSERT_EQ(left.size(), 1u);
  EXPECT_EQ(left[0].group_id, "billing");
  ASSERT_EQ(left[0].members.size(), 1u);
  EXPECT_EQ(left[0].members[0].member_id, "m-1");
  EXPECT_EQ(Told(), Lines{"POST /v1/failures expire billing"});
}

TEST_F(ChaosEventsTest, EndsAllMembersOfAGroup) {
  one.Say<kafka::DescribeGroupsRequest>(Group({"m-1", "m-2"}));
  one.Say<kafka::LeaveGroupRequest>({});
  ASSERT_TRUE(EndMembers(control, "billing").ok());
  EXPECT_EQ(one.Asked<kafka::LeaveGroupRequest>().at(0).members.size(), 2u);
  one.Say<kafka::DescribeGroupsRequest>(Group({}));
  EXPECT_TRUE(absl::IsFailedPrecondition(EndMembers(control, "billing")));
  EXPECT_TRUE(absl::IsFailedPrecondition(Do("expire", "billing").status()));
  EXPECT_TRUE(Told().empty());  // it is no event of its own
}

TEST_F(ChaosEventsTest, AsksAgainWhileACoordinatorMoves) {
  std::atomic<int> asked = 0;
  one.On<kafka::InitProducerIdRequest>([&asked](const auto&) {
    kafka::InitProducerIdResponse response;
    if (++asked < 3) response.error_code = Code(KafkaError::kConcurrentTransactions);
    response.producer_epoch = 5;
    return response;
  });
  const auto done = Do("fence", "payments");
  ASSERT_TRUE(done.ok()) << done.status();
  EXPECT_EQ(*done, "The producer of payments is fenced");
  EXPECT_EQ(asked, 3);
  EXPECT_EQ(one.Asked<kafka::InitProducerIdRequest>()[0].transactional_id, "payments");
  EXPECT_EQ(Told(), Lines{"POST /v1/failures fence payments"});
}

TEST_F(ChaosEventsTest, SaysThatAFencedProducerWasNone) {
  one.Say<kafka::InitProducerIdRequest>({});
  const auto done = Do("fence", "payments");
  ASSERT_TRUE(done.ok()) << done.status();
  EXPECT_TRUE(absl::EndsWith(*done, "no producer had used this id so far")) << *done;
}

TEST_F(ChaosEventsTest, MakesAllOlder) {
  EXPECT_TRUE(JumpChaosClock(control, "+7d").ok());
  EXPECT_EQ(web.Asked(), Lines{"POST /v1/clock?by=+7d"});
  EXPECT_TRUE(absl::IsInvalidArgument(JumpChaosClock(control, "+7d HTTP/1.1\r\n")));
  EXPECT_EQ(web.Asked().size(), 1u);
}

TEST_F(ChaosEventsTest, ListsTheNodesInOrder) {
  const auto nodes = NodesBehind(control);
  ASSERT_TRUE(nodes.ok()) << nodes.status();
  EXPECT_EQ(*nodes, (std::vector<int32_t>{1, 2}));
}

TEST(ChaosEvents, SayThatNoControlServerIsKnown) {
  EXPECT_TRUE(IsUnreached(DoChaosEvent({}, {.name = "kill", .target = "1"}).status()));
  EXPECT_TRUE(IsUnreached(DoChaosEvent({}, {.name = "move-leader", .target = "a/0"}).status()));
  EXPECT_TRUE(IsUnreached(NodesBehind({}).status()));
}

TEST_F(ChaosEventsTest, ExpiresAMemberOfTheConsumerProtocol) {
  kafka::DescribeGroupsResponse not_classic = Group({});
  not_classic.groups[0].group_state = "Dead";
  kafka::ConsumerGroupDescribeResponse described;
  described.groups.emplace_back().members.emplace_back().member_id = "m-1";
  one.Say<kafka::DescribeGroupsRequest>(not_classic);
  one.Say<kafka::ConsumerGroupDescribeRequest>(described);
  one.Say<kafka::LeaveGroupRequest>({});
  ASSERT_TRUE(Do("expire", "billing").ok());
  EXPECT_EQ(one.Asked<kafka::LeaveGroupRequest>().at(0).members.at(0).member_id, "m-1");
}

}  // namespace
}  // namespace quorate
