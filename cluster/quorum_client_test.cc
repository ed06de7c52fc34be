#include "cluster/quorum_client.h"

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "base/mutex.h"
#include "client/blocking/testing/answering_broker.h"
#include "client/blocking/testing/server_thread.h"
#include "client/blocking/testing/strange_servers.h"
#include "proto/kafka/messages/add_raft_voter.h"
#include "proto/kafka/messages/describe_cluster.h"
#include "proto/kafka/messages/describe_quorum.h"
#include "proto/kafka/messages/remove_raft_voter.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/raft.pb.h"
#include "proto/rpc/grpc_rpc.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr int kTimeoutMs = 20'000;
const Uuid kDirectory = Uuid::FromBytes("0123456789abcdef");

pb::QuorumStatusResponse Status(int32_t node, int32_t term, int32_t leader) {
  pb::QuorumStatusResponse status;
  status.set_cluster_id("c");
  status.set_node_id(node);
  status.set_role(node == leader ? "leader" : "follower");
  status.set_term(term);
  status.set_leader_id(leader);
  return status;
}

// A controller that says how the quorum is, and takes changes of voters.
class Controller {
 public:
  explicit Controller(pb::QuorumStatusResponse status) : status_(std::move(status)) {
    // gRPC binds by itself: the port is free once the door is gone.
    at_ = Door(Door::Kind::kShut).endpoint();
    server_->Register("Raft.Status", thread_.loop(), [this](std::unique_ptr<RpcCall> call) {
      call->Reply(status_.SerializeAsString());
    });
    server_->Register("Raft.ChangeVoters", thread_.loop(), [this](std::unique_ptr<RpcCall> call) {
      {
        const MutexLock lock(&mu_);
        EXPECT_TRUE(change_.ParseFromString(std::string(call->request())));
      }
      call->Fail(absl::AlreadyExistsError("it votes already"));
    });
    EXPECT_TRUE(server_->Start(at_).ok());
    thread_.Start();
  }
  ~Controller() {
    thread_.StopAndJoin();
    server_->Stop();
  }

  const Endpoint& at() const { return at_; }
  // The last one that was asked for.
  pb::ChangeVotersRequest Change() const {
    const MutexLock lock(&mu_);
    return change_;
  }

 private:
  const pb::QuorumStatusResponse status_;
  Endpoint at_;
  ServerThread thread_;
  std::unique_ptr<RpcServer> server_ = NewGrpcRpcServer();
  mutable Mutex mu_;
  pb::ChangeVotersRequest change_ ABSL_GUARDED_BY(mu_);
};

TEST(QueryQuorum, TakesTheLeadersView) {
  pb::QuorumStatusResponse leading = Status(2, 7, 2);
  leading.set_commit_index(40);
  leading.set_log_start_index(10);
  leading.set_log_end_index(42);
  leading.set_dynamic_voters(true);
  pb::QuorumReplica* const replica = leading.add_replicas();
  replica->set_node_id(1);
  replica->set_directory_id("0123456789abcdef");
  replica->set_voter(true);
  replica->set_lag(2);
  replica->mutable_address()->set_host("127.0.0.1");
  replica->mutable_address()->set_port(19093);
  leading.add_replicas()->set_node_id(2);
  Controller leader(leading);
  Controller behind(Status(1, 9, -1));  // a later term does not make it the leader

  const auto view = QueryQuorum({behind.at(), leader.at()}, kTimeoutMs);
  ASSERT_TRUE(view.ok()) << view.status();
  EXPECT_EQ(view->answered_at, leader.at());
  EXPECT_EQ(view->leader_id, 2);
  EXPECT_EQ(view->commit_index, 40);
  EXPECT_EQ(view->log_start, 10);
  EXPECT_EQ(view->log_end, 42);
  EXPECT_EQ(view->dynamic_voters, true);
  ASSERT_EQ(view->replicas.size(), 2u);
  EXPECT_EQ(view->replicas[0].directory_id, kDirectory.ToString());
  EXPECT_EQ(view->replicas[0].address, "127.0.0.1:19093");
  EXPECT_EQ(view->replicas[0].lag, 2);
  EXPECT_EQ(view->replicas[1].directory_id, "-");
  EXPECT_EQ(view->replicas[1].address, "");
}

TEST(QueryQuorum, TakesTheHighestTermIfNobodyLeads) {
  const Door shut(Door::Kind::kShut);
  Controller older(Status(1, 3, -1));
  Controller newer(Status(2, 4, -1));
  const auto view = QueryQuorum({newer.at(), shut.endpoint(), older.at()}, 2000);
  ASSERT_TRUE(view.ok()) << view.status();
  EXPECT_EQ(view->node_id, 2);
}

TEST(QueryQuorum, SaysThatNoControllerAnswers) {
  const Door shut(Door::Kind::kShut);
  const absl::Status status = QueryQuorum({shut.endpoint()}, 300).status();
  EXPECT_TRUE(absl::IsUnavailable(status)) << status;
  EXPECT_TRUE(absl::StrContains(status.message(), shut.address())) << status;
  EXPECT_TRUE(absl::IsUnavailable(QueryQuorum({}, 300).status()));
}

TEST(ChangeVoters, AsksTheLeaderOrWhoKnowsIt) {
  const VoterChange removal{VoterChange::Kind::kRemove, {NodeId(3), kDirectory}, {}};
  Controller leader(Status(2, 7, 2));
  Controller follower(Status(1, 7, 2));
  for (Controller* const asked : {&leader, &follower}) {
    const absl::Status status = ChangeVoters({asked->at()}, removal, kTimeoutMs);
    EXPECT_TRUE(absl::IsAlreadyExists(status)) << status;  // as the controller answered
    EXPECT_EQ(asked->Change().cluster_id(), "c");
    EXPECT_EQ(asked->Change().passed_on(), asked == &leader);
  }
}

TEST(ChangeVoters, SaysThatThereIsNoLeader) {
  Controller alone(Status(1, 7, -1));
  const absl::Status status = ChangeVoters({alone.at()}, {}, kTimeoutMs);
  EXPECT_TRUE(absl::IsUnavailable(status)) << status;
  EXPECT_EQ(alone.Change().cluster_id(), "");
}

// Node 2 leads; 1 votes, 4 observes.
kafka::DescribeQuorumResponse Quorum() {
  kafka::DescribeQuorumResponse response;
  auto& partition = response.topics.emplace_back().partitions.emplace_back();
  partition.leader_id = 2;
  partition.leader_epoch = 7;
  partition.high_watermark = 40;
  partition.current_voters.resize(2);
  partition.current_voters[0].replica_id = 1;
  partition.current_voters[0].replica_directory_id = kDirectory;
  partition.current_voters[0].log_end_offset = 39;
  partition.current_voters[0].last_fetch_timestamp = 900;
  partition.current_voters[0].last_caught_up_timestamp = 800;
  partition.current_voters[1].replica_id = 2;
  partition.current_voters[1].log_end_offset = 42;
  partition.current_voters[1].last_caught_up_timestamp = 1000;
  auto& observer = partition.observers.emplace_back();
  observer.replica_id = 4;
  observer.log_end_offset = -1;  // never fetched
  auto& node = response.nodes.emplace_back();
  node.node_id = 1;
  auto& listener = node.listeners.emplace_back();
  listener.host = "kafka-1";
  listener.port = 9093;
  return response;
}

TEST(QueryQuorumOfBroker, ShowsTheLeadersView) {
  AnsweringBroker broker;
  broker.Say<kafka::DescribeQuorumRequest>(Quorum());
  kafka::DescribeClusterResponse cluster;
  cluster.cluster_id = "c";
  broker.Say<kafka::DescribeClusterRequest>(cluster);
  const auto view = QueryQuorumOfBroker(broker.access(), kTimeoutMs);
  ASSERT_TRUE(view.ok()) << view.status();
  EXPECT_EQ(view->answered_at, Endpoint());
  EXPECT_EQ(view->cluster_id, "c");
  EXPECT_EQ(view->node_id, 2);
  EXPECT_EQ(view->term, 7);
  EXPECT_EQ(view->commit_index, 40);
  EXPECT_EQ(view->log_end, 42);
  EXPECT_EQ(view->log_start, std::nullopt);
  EXPECT_EQ(view->dynamic_voters, std::nullopt);
  ASSERT_EQ(view->replicas.size(), 3u);
  const QuorumReplicaView& voter = view->replicas[0];
  EXPECT_TRUE(voter.voter);
  EXPECT_EQ(voter.directory_id, kDirectory.ToString());
  EXPECT_EQ(voter.address, "kafka-1:9093");
  EXPECT_EQ(voter.lag, 3);
  EXPECT_EQ(voter.last_fetch_age_ms, 100);
  EXPECT_EQ(voter.last_caught_up_age_ms, 200);
  const QuorumReplicaView& observer = view->replicas[2];
  EXPECT_FALSE(observer.voter);
  EXPECT_EQ(observer.directory_id, "-");
  EXPECT_EQ(observer.lag, 42);
  EXPECT_EQ(observer.last_fetch_age_ms, -1);
}

TEST(QueryQuorumOfBroker, SaysThatNoControllerIsActive) {
  AnsweringBroker broker;
  kafka::DescribeQuorumResponse refusal;
  refusal.error_code = Code(KafkaError::kRequestTimedOut);
  broker.Say<kafka::DescribeQuorumRequest>(refusal);
  const absl::Status status = QueryQuorumOfBroker(broker.access(), kTimeoutMs).status();
  EXPECT_TRUE(absl::IsDeadlineExceeded(status)) << status;
  EXPECT_EQ(kafka::CarriedError(status), KafkaError::kRequestTimedOut);
  const auto client = AdminClient::Connect(broker.access(), kTimeoutMs);
  ASSERT_TRUE(client.ok()) << client.status();
  EXPECT_TRUE(absl::IsDeadlineExceeded(CheckControllerActive(**client, kTimeoutMs)));
  broker.Say<kafka::DescribeQuorumRequest>(Quorum());
  EXPECT_TRUE(CheckControllerActive(**client, kTimeoutMs).ok());
}

TEST(ChangeVotersByBroker, PassesOnAdditionsAndRemovals) {
  AnsweringBroker broker;
  broker.Say<kafka::AddRaftVoterRequest>({});
  kafka::RemoveRaftVoterResponse refusal;
  refusal.error_code = Code(KafkaError::kVoterNotFound);
  refusal.error_message = "node 3 does not vote";
  broker.Say<kafka::RemoveRaftVoterRequest>(refusal);
  VoterChange change{VoterChange::Kind::kAdd, {NodeId(3), kDirectory}, {"x", 9093}};
  EXPECT_TRUE(ChangeVotersByBroker(broker.access(), change, kTimeoutMs).ok());
  const auto added = broker.Asked<kafka::AddRaftVoterRequest>();
  ASSERT_EQ(added.size(), 1u);
  EXPECT_EQ(added[0].voter_id, 3);
  EXPECT_EQ(added[0].voter_directory_id, kDirectory);
  ASSERT_EQ(added[0].listeners.size(), 1u);
  EXPECT_EQ(added[0].listeners[0].host, "x");
  EXPECT_EQ(added[0].listeners[0].port, 9093);
  change.kind = VoterChange::Kind::kRemove;
  const absl::Status status = ChangeVotersByBroker(broker.access(), change, kTimeoutMs);
  EXPECT_EQ(kafka::CarriedError(status), KafkaError::kVoterNotFound);
  EXPECT_EQ(status.message(), "node 3 does not vote");
  for (const auto kind : {VoterChange::Kind::kUpdate, VoterChange::Kind::kUpgrade}) {
    change.kind = kind;
    EXPECT_TRUE(absl::IsInvalidArgument(ChangeVotersByBroker(broker.access(), change, kTimeoutMs)));
  }
}

}  // namespace
}  // namespace quorate
