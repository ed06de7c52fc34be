#include "controller/move_control.h"

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "controller/balance.h"
#include "controller/testing/controller_harness.h"
#include "gtest/gtest.h"
#include "metadata/deleted_topics.h"
#include "metadata/drains.h"
#include "metadata/kinds.h"
#include "metadata/testing/records.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using testing::ControllerHarness;
using testing::Replicas;
using Change = pb::ChangeBrokerRequest;

ControllerConfig ConfigWith(AutoBalance balance) {
  ControllerConfig config = ControllerHarness::Config();
  config.deleted_topic_retention_ms = 3'600'000;
  config.lease = std::chrono::hours(1);
  config.balance = balance;
  return config;
}

// Brokers 1 to 5, and topic "t" on 1, 2 and 3, of which two have to be in sync.
class MoveControlTest : public ::testing::Test {
 protected:
  explicit MoveControlTest(AutoBalance balance = AutoBalance::kOff) : h(ConfigWith(balance)) {
    h.quorum.Lead();
    h.SetLevels({1, 2, 3, 4, 5}, MetadataLevel());
    for (int id = 1; id <= 5; ++id) h.StartBroker(id, id);
    h.AskForLevel(1, MetadataLevel());
    Create("t", {1, 2, 3});
  }

  void Create(const std::string& name, const std::vector<int>& replicas, bool unclean = false) {
    pb::CreateTopicsRequest request;
    *request.mutable_caller() = h.Caller(5);
    auto* const topic = request.add_topics();
    topic->set_name(name);
    topic->set_partitions(-1);
    topic->set_replication_factor(-1);
    topic->add_assignments()->mutable_values()->Add(replicas.begin(), replicas.end());
    topic->add_configs()->set_name("min.insync.replicas");
    topic->mutable_configs(0)->set_value("2");
    topic->add_configs()->set_name("unclean.leader.election.enable");
    topic->mutable_configs(1)->set_value(unclean ? "true" : "false");
    ASSERT_EQ(h.Do<pb::CreateTopicsResponse>("CreateTopics", request).topics(0).error(), 0);
  }
  KafkaError Move(const std::optional<std::vector<int>>& target, const std::string& topic = "t") {
    *request.mutable_caller() = h.Caller(5);
    request.clear_topics();
    request.add_topics()->set_name(topic);
    auto* const partition = request.mutable_topics(0)->add_partitions();
    if (target) partition->mutable_target()->mutable_values()->Add(target->begin(), target->end());
    const auto response = h.Do<pb::MovePartitionsResponse>("MovePartitions", request);
    return static_cast<KafkaError>(response.topics(0).partitions(0).error());
  }
  KafkaError ChangeBroker(int id, Change::Change what) {
    Change change;
    *change.mutable_caller() = h.Caller(5);
    change.set_broker_id(id);
    change.set_change(what);
    const auto response = h.Do<pb::ChangeBrokerResponse>("ChangeBroker", change);
    return static_cast<KafkaError>(response.header().error());
  }
  pb::DeletedTopicRecord::Partition Delete(const std::string& topic) {
    pb::DeleteTopicsRequest deletion;
    *deletion.mutable_caller() = h.Caller(5);
    deletion.add_topics()->set_name(topic);
    h.Do<pb::DeleteTopicsResponse>("DeleteTopics", deletion);
    return DeletedTopics(h.controller->committed()).at(0).partitions(0);
  }
  PartitionState State(const std::string& topic = "t") const { return h.Partition(topic, 0); }

  ControllerHarness h;
  pb::MovePartitionsRequest request;
};

TEST_F(MoveControlTest, ALateRequestDoesNotReplaceANewerOne) {
  request.set_log_index(h.controller->committed().index().value());
  EXPECT_EQ(Move({{5, 2, 3}}), KafkaError::kNone);
  EXPECT_EQ(Move({{5, 2, 3}}), KafkaError::kNone) << "a retry";
  EXPECT_EQ(Move({{4, 2, 3}}), KafkaError::kRequestTimedOut);
  EXPECT_EQ(Move(std::nullopt), KafkaError::kRequestTimedOut);
  h.quorum.Lead();
  EXPECT_EQ(Move({{4, 2, 3}}), KafkaError::kRequestTimedOut) << "in the next term";
  EXPECT_EQ(State().Target(), Replicas({5, 2, 3}));
  request.set_log_index(h.controller->committed().index().value());
  EXPECT_EQ(Move({{4, 2, 3}}), KafkaError::kNone);
}

TEST_F(MoveControlTest, ARequestThatTheLogRefusedMakesNoLaterOneLate) {
  ASSERT_EQ(Move({{1, 2, 3}}), KafkaError::kNone);
  request.set_log_index(h.controller->committed().index().value());
  request.mutable_topics(0)->mutable_partitions(0)->mutable_target()->set_values(0, 5);
  h.quorum.FailProposals(absl::InvalidArgumentError("too large"));
  EXPECT_NE(h.Do<pb::MovePartitionsResponse>("MovePartitions", request).header().error(), 0);
  h.quorum.FailProposals(absl::OkStatus());
  EXPECT_EQ(Move({{4, 2, 3}}), KafkaError::kNone);
  EXPECT_EQ(State().Target(), Replicas({4, 2, 3}));
}

TEST_F(MoveControlTest, TheTargetComesFirstAndThenThoseThatLeave) {
  request.set_bytes_per_second(1000);
  ASSERT_EQ(Move({{4, 2, 3}}), KafkaError::kNone);
  EXPECT_EQ(State().replicas, Replicas({4, 2, 3, 1}));
  EXPECT_EQ(State().move, (PartitionMove{Replicas({4}), Replicas({1}), 1000}));
  EXPECT_EQ(State().leader, NodeId(1));
  for (const int id : {1, 4}) {
    EXPECT_EQ(State().DirectoryOf(NodeId(id)), testing::TestUuid(20000 + id));
  }
  const PartitionState begun = State();
  ASSERT_EQ(Move({{4, 2, 3}}), KafkaError::kNone);
  EXPECT_EQ(State(), begun) << "a repetition changes nothing";
}

TEST_F(MoveControlTest, AMereReorderingIsDoneAtOnce) {
  const LeaderEpoch epoch = State().leader_epoch;
  ASSERT_EQ(Move({{3, 1, 2}}), KafkaError::kNone);
  EXPECT_EQ(State().replicas, Replicas({3, 1, 2}));
  EXPECT_TRUE(State().move.empty());
  EXPECT_EQ(State().leader_epoch, epoch);
  EXPECT_EQ(State().DirectoryOf(NodeId(3)), testing::TestUuid(20003));
}

TEST_F(MoveControlTest, AMoveEndsWithinTheChangeOfTheIsrAndMayDeposeWhoAsked) {
  Move({{4, 5, 3}});
  ASSERT_EQ(h.AlterIsr("t", 0, {1, 2, 3, 4}), 0);
  EXPECT_FALSE(State().move.empty()) << "5 is not in sync";
  ASSERT_EQ(h.AlterIsr("t", 0, {1, 2, 3, 4, 5}), 0);
  EXPECT_TRUE(State().move.empty());
  EXPECT_EQ(State().replicas, Replicas({4, 5, 3}));
  EXPECT_EQ(State().isr, Replicas({4, 5, 3}));
  EXPECT_EQ(State().leader, NodeId(4));
}

TEST_F(MoveControlTest, TheLeaderEpochRisesWhenAReplicaLeavesOrTheFactorChanges) {
  const LeaderEpoch epoch = State().leader_epoch;
  Move({{1, 2, 4}});
  h.AlterIsr("t", 0, {1, 2, 3, 4});
  EXPECT_EQ(State().leader_epoch, epoch + 1);
  Move({{1, 2, 4, 5}});
  h.AlterIsr("t", 0, {1, 2, 4, 5});
  EXPECT_EQ(State().leader, NodeId(1));
  EXPECT_EQ(State().leader_epoch, epoch + 2);
}

// Scenario B12.
TEST_F(MoveControlTest, AMoveLeavesNoFewerInSyncThanWritesNeed) {
  h.AlterIsr("t", 0, {1});
  Move({{4, 2, 3}});
  h.AlterIsr("t", 0, {1, 4});
  EXPECT_FALSE(State().move.empty());
  h.AlterIsr("t", 0, {1, 4, 2});
  EXPECT_EQ(State().isr, Replicas({4, 2}));
}

TEST_F(MoveControlTest, FewerReplicasAllHaveToBeInSync) {
  Create("u", {1, 2, 3, 4});
  h.AlterIsr("u", 0, {1, 2, 4});
  Move({{1, 2, 3}}, "u");
  EXPECT_EQ(State("u").move.removing, Replicas({4}));
  h.AlterIsr("u", 0, {1, 2, 3, 4});
  EXPECT_EQ(State("u").replicas, Replicas({1, 2, 3}));
}

TEST_F(MoveControlTest, ACancelledMoveTakesAwayWhatWasComing) {
  EXPECT_EQ(Move(std::nullopt), KafkaError::kNoReassignmentInProgress);
  Move({{4, 5, 1}});
  h.AlterIsr("t", 0, {1, 2, 3, 4});
  ASSERT_EQ(Move(std::nullopt), KafkaError::kNone);
  EXPECT_EQ(State().replicas, Replicas({1, 2, 3}));
  EXPECT_EQ(State().isr, Replicas({1, 2, 3}));
  EXPECT_TRUE(State().move.empty());
}

TEST_F(MoveControlTest, TheOnlyReplicasInSyncDoNotLeaveUnlessTheTopicAllowsIt) {
  Create("u", {1, 2, 3}, /*unclean=*/true);
  for (const char* topic : {"t", "u"}) {
    Move({{4, 5, 3}}, topic);
    h.AlterIsr(topic, 0, {1, 4});
  }
  h.Kill(1);
  EXPECT_EQ(Move(std::nullopt), KafkaError::kInvalidReplicaAssignment);
  EXPECT_EQ(Move({{5, 2, 3}}), KafkaError::kInvalidReplicaAssignment);
  EXPECT_EQ(Move(std::nullopt, "u"), KafkaError::kNone);
  EXPECT_TRUE(State("u").leader_recovering);
}

TEST_F(MoveControlTest, ACancellationDoesNotLeaveCommittedRecordsOnOneDisk) {
  Move({{4, 5, 3}});
  h.AlterIsr("t", 0, {1, 4});
  EXPECT_EQ(Move(std::nullopt), KafkaError::kInvalidReplicaAssignment);
  EXPECT_EQ(Move({{5, 2, 3}}), KafkaError::kInvalidReplicaAssignment);
  h.AlterIsr("t", 0, {1});
  EXPECT_EQ(Move(std::nullopt), KafkaError::kInvalidReplicaAssignment);
  EXPECT_EQ(Move({{1, 4, 3}}), KafkaError::kNone);
  h.AlterIsr("t", 0, {1, 2});
  EXPECT_EQ(Move(std::nullopt), KafkaError::kNone);
}

TEST_F(MoveControlTest, ACancellationMayRestoreASingleReplica) {
  Create("u", {1});
  Move({{1, 2, 3}}, "u");
  h.AlterIsr("u", 0, {1, 2});
  EXPECT_EQ(Move(std::nullopt, "u"), KafkaError::kNone);
}

TEST_F(MoveControlTest, ANewTargetStartsFromTheOriginalReplicas) {
  Move({{4, 2, 3}});
  Move({{1, 5, 3}});
  EXPECT_EQ(State().replicas, Replicas({1, 5, 3, 2}));
  EXPECT_EQ(State().move, (PartitionMove{Replicas({5}), Replicas({2})}));
  Move({{1, 2, 3}});
  EXPECT_EQ(State().replicas, Replicas({1, 2, 3}));
  EXPECT_TRUE(State().move.empty());
}

TEST_F(MoveControlTest, ReplicasThatAreComingDoNotCountForTheMinimum) {
  Create("u", {1});
  Move({{1, 2, 3}}, "u");
  h.AlterIsr("u", 0, {1, 2});
  h.AlterIsr("u", 0, {1});
  EXPECT_EQ(State("u").elr, Replicas({})) << "1 commits alone, so 2 is not safe to elect";
}

TEST_F(MoveControlTest, WhoLeavesIsNoLongerEligible) {
  Move({{4, 5, 3}});
  h.AlterIsr("t", 0, {1, 2, 4});
  h.AlterIsr("t", 0, {1});
  ASSERT_EQ(State().elr, Replicas({4, 2}));
  Move(std::nullopt);
  EXPECT_EQ(State().elr, Replicas({2}));
}

TEST_F(MoveControlTest, ATargetMayBeDownButHasToBeABroker) {
  h.Kill(4);
  EXPECT_EQ(Move({{4, 2, 3}}), KafkaError::kNone);
  for (const auto& wrong :
       {std::vector{9, 2}, std::vector{2, 2}, std::vector{-1}, std::vector<int>()}) {
    EXPECT_EQ(Move(wrong), KafkaError::kInvalidReplicaAssignment);
  }
  EXPECT_EQ(Move({{1}}, "absent"), KafkaError::kUnknownTopicOrPartition);
  request.set_keep_replication_factor(true);
  EXPECT_EQ(Move({{1, 2}}), KafkaError::kInvalidReplicationFactor);
}

TEST_F(MoveControlTest, AnotherControllerGoesOnWithAMove) {
  Move({{4, 2, 3}});
  h.quorum.Follow(NodeId(101), /*keep_uncommitted=*/true);
  h.quorum.Lead();
  EXPECT_EQ(h.controller->partition_lookup().moving().size(), 1u);
  h.Beat(1);  // as a broker that prepares no handovers
  h.AlterIsr("t", 0, {1, 2, 3, 4});
  EXPECT_EQ(State().replicas, Replicas({4, 2, 3}));
  EXPECT_TRUE(h.controller->partition_lookup().moving().empty());
}

TEST_F(MoveControlTest, ATopicThatIsDeletedInMidMoveIsKeptWhereItWas) {
  Move({{4, 5, 3}});
  h.AlterIsr("t", 0, {1, 2, 3, 4});
  const auto kept = Delete("t");
  EXPECT_EQ(std::vector(kept.replicas().begin(), kept.replicas().end()), (std::vector{3, 1, 2}));
  EXPECT_EQ(kept.whole_size(), 3);
  EXPECT_EQ(kept.directories_size(), 3);
}

TEST_F(MoveControlTest, ATopicThatIsDeletedInMidMoveKeepsTwoCompleteReplicas) {
  Move({{4, 5, 3}});
  h.AlterIsr("t", 0, {1, 4});
  const auto kept = Delete("t");
  EXPECT_EQ(std::vector(kept.whole().begin(), kept.whole().end()), (std::vector{1, 4}));
  EXPECT_EQ(kept.replicas_size(), 4);
}

TEST_F(MoveControlTest, ADrainedBrokerGetsNoNewReplicas) {
  ASSERT_EQ(ChangeBroker(4, Change::DRAIN), KafkaError::kNone);
  h.CreateTopic("u", 10, 3);
  EXPECT_TRUE(h.controller->partition_lookup().PartitionsOf(NodeId(4)).empty());
  EXPECT_EQ(Move({{4, 2, 3}}), KafkaError::kInvalidReplicaAssignment);
  ASSERT_EQ(ChangeBroker(4, Change::UNDRAIN), KafkaError::kNone);
  EXPECT_EQ(Move({{4, 2, 3}}), KafkaError::kNone);
  EXPECT_EQ(ChangeBroker(9, Change::DRAIN), KafkaError::kResourceNotFound);
}

TEST_F(MoveControlTest, ABrokerIsRemovedOnceItIsEmptyAndDown) {
  ChangeBroker(1, Change::DRAIN);
  EXPECT_EQ(ChangeBroker(1, Change::REMOVE), KafkaError::kPolicyViolation);
  Move({{2, 3}});
  EXPECT_EQ(ChangeBroker(1, Change::REMOVE), KafkaError::kPolicyViolation) << "it runs";
  h.Kill(1);
  ASSERT_EQ(ChangeBroker(1, Change::REMOVE), KafkaError::kNone);
  EXPECT_EQ(h.controller->committed().FindBroker(NodeId(1)), nullptr);
  EXPECT_FALSE(IsDrained(h.controller->committed(), NodeId(1)));
}

TEST_F(MoveControlTest, TheOnlyCopyOfADeletedTopicKeepsItsBroker) {
  Create("u", {4});
  Delete("u");
  h.Kill(4);
  EXPECT_EQ(ChangeBroker(4, Change::REMOVE), KafkaError::kPolicyViolation);
}

TEST_F(MoveControlTest, ACopyOnARemovedBrokerDoesNotCount) {
  Create("u", {4, 5});
  Delete("u");
  h.Kill(4);
  ASSERT_EQ(ChangeBroker(4, Change::REMOVE), KafkaError::kNone);
  h.Kill(5);
  EXPECT_EQ(ChangeBroker(5, Change::REMOVE), KafkaError::kPolicyViolation);
}

TEST_F(MoveControlTest, AnUnregisteredBrokerLeadsNothingAndCanStillBeDrained) {
  ASSERT_EQ(ChangeBroker(1, Change::UNREGISTER), KafkaError::kNone);
  EXPECT_EQ(State().replicas, Replicas({1, 2, 3}));
  EXPECT_EQ(State().isr, Replicas({2, 3}));
  EXPECT_EQ(ChangeBroker(1, Change::UNREGISTER), KafkaError::kResourceNotFound);
  EXPECT_EQ(ChangeBroker(1, Change::DRAIN), KafkaError::kNone);
  Move({{2, 3}});
  EXPECT_EQ(ChangeBroker(1, Change::REMOVE), KafkaError::kNone);
}

TEST_F(MoveControlTest, NothingIsCopiedWithoutAPersonsWord) {
  Create("u", {1, 2, 3});
  h.loop.Advance(std::chrono::minutes(1));
  h.quorum.CommitAll();
  EXPECT_TRUE(h.controller->partition_lookup().moving().empty());
}

class NewBrokersTest : public MoveControlTest {
 protected:
  NewBrokersTest() : MoveControlTest(AutoBalance::kNewBrokers) {}
  size_t MovesAfterAWhile() {
    h.loop.Advance(std::chrono::seconds(11));
    h.quorum.CommitAll();
    return h.controller->partition_lookup().moving().size();
  }
};

TEST_F(NewBrokersTest, GetTheirShareWhileAllBrokersAreUp) {
  for (const char* name : {"u", "v", "w", "x"}) Create(name, {1, 2, 3});
  h.Kill(4);
  EXPECT_EQ(MovesAfterAWhile(), 0u);
  h.StartBroker(4, 14);
  EXPECT_GT(MovesAfterAWhile(), 0u);
  const PartitionLookup& lookup = h.controller->partition_lookup();
  EXPECT_EQ(lookup.PartitionsOf(NodeId(4)).size(), 3u);
  EXPECT_EQ(
      h.controller->committed().FindPartition(*lookup.moving().begin())->move.bytes_per_second,
      kUsualMoveSpeed);
}

TEST_F(NewBrokersTest, ASmallDifferenceIsLeftAlone) {
  for (const char* name : {"u", "v", "w"}) Create(name, {1, 2, 3, 4, 5});
  Create("x", {1, 2, 3});
  EXPECT_EQ(MovesAfterAWhile(), 0u);
}

}  // namespace
}  // namespace quorate
