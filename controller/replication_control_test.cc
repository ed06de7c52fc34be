// Leaders, in-sync replicas and AlterPartition, through the controller's calls.
#include "controller/replication_control.h"

#include "controller/testing/controller_harness.h"
#include "gtest/gtest.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/replay.h"
#include "metadata/testing/records.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::Code;
using kafka::KafkaError;
using testing::ControllerHarness;
using testing::Replicas;

class ReplicationControlTest : public ::testing::Test {
 protected:
  ReplicationControlTest() {
    h.quorum.Lead();
    for (int id : {1, 2, 3}) h.StartBroker(id, id);
    pb::CreateTopicsRequest request;
    request.mutable_caller()->set_cluster_id("cluster");
    request.mutable_caller()->set_broker_id(-1);
    auto* topic = request.add_topics();
    topic->set_name("a");
    topic->set_partitions(-1);
    topic->set_replication_factor(-1);
    auto* list = topic->add_assignments();
    for (int id : {1, 2, 3}) list->add_values(id);
    auto* config = topic->add_configs();
    config->set_name("min.insync.replicas");
    config->set_value("2");
    QCHECK_EQ(h.Do<pb::CreateTopicsResponse>("CreateTopics", request).topics(0).error(), 0);
  }

  int Propose(const pb::AlterPartitionRequest& request) {
    const auto response = h.Do<pb::AlterPartitionResponse>("AlterPartition", request);
    return response.header().error() != 0 ? response.header().error()
                                          : response.partitions(0).error();
  }
  PartitionState P() { return h.Partition("a", 0); }
  // What a person hears who asks for an election.
  int Elect(bool unclean, int partition = 0) {
    pb::ElectLeadersRequest request;
    request.mutable_caller()->set_cluster_id("cluster");
    request.mutable_caller()->set_broker_id(-1);
    request.set_unclean(unclean);
    auto* const topic = request.add_topics();
    topic->set_name("a");
    topic->add_partitions(partition);
    const auto response = h.Do<pb::ElectLeadersResponse>("ElectLeaders", request);
    return response.topics(0).partitions(0).error();
  }

  ControllerHarness h;
  int incarnation_ = 0;
};

TEST_F(ReplicationControlTest, ALeaderShrinksAndExpandsItsIsr) {
  const auto answer =
      h.Call<pb::AlterPartitionResponse>("AlterPartition", h.Proposal("a", 0, {1, 3}));
  EXPECT_FALSE(answer.done());
  h.quorum.CommitAll();
  const auto partition = (*answer).partitions(0);
  EXPECT_EQ(partition.error(), 0);
  EXPECT_EQ(partition.leader(), 1);
  EXPECT_EQ(partition.isr_size(), 2);
  EXPECT_EQ(partition.partition_epoch(), 1);
  EXPECT_EQ(partition.leader_epoch(), 0);
  EXPECT_EQ(P().isr, Replicas({1, 3}));
  EXPECT_EQ(h.AlterIsr("a", 0, {3, 2, 1}), 0);
  EXPECT_EQ(P().isr, Replicas({1, 2, 3}));
  EXPECT_EQ(h.LastCause().trigger, "AlterPartition");
}

TEST_F(ReplicationControlTest, AProposalThatChangesNothingIsAnsweredWithoutARecord) {
  const size_t before = h.quorum.log().size();
  EXPECT_EQ(h.AlterIsr("a", 0, {1, 2, 3}), 0);
  EXPECT_EQ(h.quorum.log().size(), before);
  EXPECT_EQ(P().partition_epoch, PartitionEpoch(0));
}

TEST_F(ReplicationControlTest, AProposalThatIsNotNewerThanTheLastIsNotCarriedOut) {  // I11, B7
  auto refused = h.Proposal("a", 0, {1, 9});
  refused.set_sequence(5);
  EXPECT_EQ(Propose(refused), Code(KafkaError::kInvalidRequest));
  auto late = h.Proposal("a", 0, {1, 3});
  for (int64_t sequence : {4, 5}) {
    late.set_sequence(sequence);
    EXPECT_EQ(Propose(late), Code(KafkaError::kRequestTimedOut));
  }
  EXPECT_EQ(P().isr, Replicas({1, 2, 3}));
  late.set_sequence(6);
  EXPECT_EQ(Propose(late), 0);
  EXPECT_EQ(P().isr, Replicas({1, 3}));
}

TEST_F(ReplicationControlTest, ADamagedReplicaGivesUpItsPlaceUnlessNobodyElseHasAll) {  // G21
  auto damaged = h.Proposal("a", 0, {});
  damaged.mutable_partitions(0)->set_damaged(true);
  EXPECT_EQ(Propose(damaged), 0);
  EXPECT_EQ(P().leader, NodeId(2));
  EXPECT_EQ(P().isr, Replicas({2, 3}));
  EXPECT_TRUE(P().elr.empty());
  EXPECT_EQ(Propose(damaged), Code(KafkaError::kFencedLeaderEpoch));  // a late copy
  // Of a follower, whose place the leader's epoch does not tell of.
  damaged = h.Proposal("a", 0, {});
  damaged.mutable_partitions(0)->set_damaged(true);
  *damaged.mutable_caller() = h.Caller(3);
  EXPECT_EQ(Propose(damaged), 0);
  EXPECT_EQ(P().isr, Replicas({2}));
  EXPECT_EQ(Propose(damaged), Code(KafkaError::kInvalidUpdateVersion));
  damaged = h.Proposal("a", 0, {});
  damaged.mutable_partitions(0)->set_damaged(true);
  EXPECT_EQ(Propose(damaged), Code(KafkaError::kEligibleLeadersNotAvailable));
  EXPECT_EQ(P().leader, NodeId(2));
}

TEST_F(ReplicationControlTest, ALeaderWithoutSpaceHandsOverWhileOthersCanAcknowledge) {  // H7
  const auto full = [this](int broker) {
    auto request = h.Proposal("a", 0, {});
    request.mutable_partitions(0)->set_disk_full(true);
    *request.mutable_caller() = h.Caller(broker);
    return request;
  };
  const auto late = full(1);
  EXPECT_EQ(Propose(full(1)), 0);
  EXPECT_EQ(P().leader, NodeId(2));
  EXPECT_EQ(P().isr, Replicas({2, 3}));
  EXPECT_EQ(Propose(late), Code(KafkaError::kFencedLeaderEpoch));
  EXPECT_EQ(Propose(full(1)), Code(KafkaError::kInvalidUpdateVersion));  // it has left
  // min.insync.replicas is 2.
  EXPECT_EQ(Propose(full(2)), Code(KafkaError::kEligibleLeadersNotAvailable));
  EXPECT_EQ(Propose(full(3)), Code(KafkaError::kEligibleLeadersNotAvailable));
  EXPECT_EQ(P().leader, NodeId(2));
  EXPECT_EQ(h.AlterIsr("a", 0, {1, 2, 3}), 0);
  EXPECT_EQ(Propose(full(3)), 0);  // a follower
  EXPECT_EQ(P().leader, NodeId(2));
  EXPECT_EQ(P().isr, Replicas({1, 2}));
}

TEST_F(ReplicationControlTest, UnknownPartitionsAreRefused) {
  auto request = h.Proposal("a", 0, {1});
  request.mutable_partitions(0)->set_partition(7);
  EXPECT_EQ(Propose(request), Code(KafkaError::kUnknownTopicOrPartition));
  request.mutable_partitions(0)->set_topic_id(std::string(16, 'x'));
  EXPECT_EQ(Propose(request), Code(KafkaError::kUnknownTopicId));
  request.mutable_partitions(0)->set_topic_id("x");
  EXPECT_EQ(Propose(request), Code(KafkaError::kUnknownTopicId));
}

TEST_F(ReplicationControlTest, OnlyTheLeaderMayPropose) {
  auto request = h.Proposal("a", 0, {1, 2});
  *request.mutable_caller() = h.Caller(2);
  EXPECT_EQ(Propose(request), Code(KafkaError::kInvalidRequest));
}

TEST_F(ReplicationControlTest, AnOlderLeaderEpochIsFenced) {
  auto request = h.Proposal("a", 0, {1, 2});
  h.Kill(1);
  EXPECT_EQ(P().leader, NodeId(2));
  auto late = h.Proposal("a", 0, {2});
  late.mutable_partitions(0)->set_leader_epoch(0);
  EXPECT_EQ(Propose(late), Code(KafkaError::kFencedLeaderEpoch));
}

// B6: whoever knows more has it from a newer controller.
TEST_F(ReplicationControlTest, NewerEpochsMeanThatThisIsNotTheController) {
  auto request = h.Proposal("a", 0, {1, 2});
  request.mutable_partitions(0)->set_leader_epoch(1);
  EXPECT_EQ(Propose(request), Code(KafkaError::kNotController));
  request = h.Proposal("a", 0, {1, 2});
  request.mutable_partitions(0)->set_partition_epoch(1);
  EXPECT_EQ(Propose(request), Code(KafkaError::kNotController));
}

// B7: a duplicate of a proposal that was carried out.
TEST_F(ReplicationControlTest, AnOlderPartitionEpochIsRefused) {
  const auto request = h.Proposal("a", 0, {1, 2});
  EXPECT_EQ(Propose(request), 0);
  EXPECT_EQ(Propose(request), Code(KafkaError::kInvalidUpdateVersion));
  EXPECT_EQ(P().partition_epoch, PartitionEpoch(1));
}

TEST_F(ReplicationControlTest, TheProposedIsrIsReplicasWithTheLeader) {
  EXPECT_EQ(Propose(h.Proposal("a", 0, {2, 3})), Code(KafkaError::kInvalidRequest));
  EXPECT_EQ(Propose(h.Proposal("a", 0, {1, 1})), Code(KafkaError::kInvalidRequest));
  h.StartBroker(4, 4);
  EXPECT_EQ(Propose(h.Proposal("a", 0, {1, 4})), Code(KafkaError::kInvalidRequest));
}

// B4 (KIP-841), in either order.
TEST_F(ReplicationControlTest, AFencedBrokerIsIneligible) {
  auto before = h.Proposal("a", 0, {1, 2, 3});
  EXPECT_EQ(h.AlterIsr("a", 0, {1, 2}), 0);
  before = h.Proposal("a", 0, {1, 2, 3});
  h.Kill(3);
  EXPECT_EQ(Propose(before), Code(KafkaError::kIneligibleReplica));
  EXPECT_EQ(P().isr, Replicas({1, 2}));
}

// B5 (KIP-903): the broker restarted between its fetch and the proposal.
TEST_F(ReplicationControlTest, AMemberWithAnotherBrokerEpochIsIneligible) {
  EXPECT_EQ(h.AlterIsr("a", 0, {1, 2}), 0);
  const auto old = h.Proposal("a", 0, {1, 2, 3});
  h.BreakSession(3);
  h.StartBroker(3, 13);
  EXPECT_EQ(Propose(old), Code(KafkaError::kIneligibleReplica));
  EXPECT_EQ(Propose(h.Proposal("a", 0, {1, 2, 3})), 0);
}

TEST_F(ReplicationControlTest, AnUnchangedMemberNeedsNoEpochANewOneDoes) {
  auto request = h.Proposal("a", 0, {1, 2});
  for (auto& member : *request.mutable_partitions(0)->mutable_new_isr()) {
    member.set_broker_epoch(-1);
  }
  EXPECT_EQ(Propose(request), 0);
  request = h.Proposal("a", 0, {1, 2, 3});
  request.mutable_partitions(0)->mutable_new_isr(2)->set_broker_epoch(-1);
  EXPECT_EQ(Propose(request), Code(KafkaError::kIneligibleReplica));
}

TEST_F(ReplicationControlTest, FallingBelowTheMinimumKeepsTheElr) {
  EXPECT_EQ(h.AlterIsr("a", 0, {1}), 0);
  EXPECT_EQ(P().elr, Replicas({2, 3}));
  EXPECT_EQ(h.AlterIsr("a", 0, {1, 3}), 0);
  EXPECT_EQ(P().elr, Replicas({}));
}

// Leaders acknowledge by their own files: an ELR is safe only if none of them may do so alone.
TEST_F(ReplicationControlTest, TheSmallestMinimumOfTheBrokersCountsWhereNoTopicSetsOne) {
  const auto elr_size = [this](std::vector<int> minima) {
    for (int id = 1; id <= 3; ++id) {
      h.Kill(id);
      auto registration = h.Registration(id, 10 * ++incarnation_ + id);
      registration.set_min_insync_replicas(minima[static_cast<size_t>(id - 1)]);
      h.Do<pb::RegisterBrokerResponse>("RegisterBroker", registration);
      h.OpenSession(id);
    }
    const std::string topic = "b" + std::to_string(incarnation_);
    h.CreateTopic(topic, 1, 3);
    const int leader = h.Partition(topic, 0).leader.value();
    EXPECT_EQ(h.AlterIsr(topic, 0, {leader}), 0);
    return h.Partition(topic, 0).elr.size();
  };
  EXPECT_EQ(elr_size({2, 2, 2}), 2u);
  EXPECT_EQ(elr_size({2, 1, 2}), 0u);
}

// B1: the last in-sync replica dies, the eligible ones come back.
TEST_F(ReplicationControlTest, AnEligibleReplicaLeadsWhenTheIsrIsGone) {
  EXPECT_EQ(h.AlterIsr("a", 0, {1}), 0);
  h.Kill(1);
  EXPECT_EQ(P().leader, NodeId(2));
  EXPECT_EQ(P().isr, Replicas({2}));
  EXPECT_EQ(P().elr, Replicas({1, 3}));
  EXPECT_FALSE(P().leader_recovering);
}

TEST_F(ReplicationControlTest, WithoutCandidatesThereIsNoLeaderUntilOneReturns) {
  const int64_t epoch = h.controller->committed().FindBroker(NodeId(2))->epoch.value();
  h.Kill(3);
  h.Kill(1);
  EXPECT_EQ(P().leader, NodeId(2));
  h.Kill(2);
  EXPECT_EQ(P().leader, kNoNode);
  EXPECT_EQ(P().elr, Replicas({1, 2}));
  h.StartBroker(3, 13);
  EXPECT_EQ(P().leader, kNoNode);  // 3 may lack committed records
  h.StartBroker(2, 12, epoch);
  EXPECT_EQ(P().leader, NodeId(2));
}

// B14: allowed by the topic only.
TEST_F(ReplicationControlTest, UncleanElectionNeedsTheTopicsConsent) {
  h.Kill(3);
  h.Kill(1);
  h.Kill(2);
  h.StartBroker(3, 13);
  EXPECT_EQ(P().leader, kNoNode);
  pb::AlterConfigsRequest request;
  request.mutable_caller()->set_cluster_id("cluster");
  request.mutable_caller()->set_broker_id(-1);
  auto* resource = request.add_resources();
  resource->set_type(pb::ConfigRecord::TOPIC);
  resource->set_name("a");
  auto* entry = resource->add_entries();
  entry->set_name("unclean.leader.election.enable");
  entry->set_value("true");
  EXPECT_EQ(h.Do<pb::AlterConfigsResponse>("AlterConfigs", request).resources(0).error(), 0);
  EXPECT_EQ(P().leader, NodeId(3));
  EXPECT_TRUE(P().leader_recovering);
  // While it recovers it is alone; then it says so.
  auto alone = h.Proposal("a", 0, {3});
  alone.mutable_partitions(0)->set_leader_recovering(true);
  EXPECT_EQ(Propose(alone), 0);
  EXPECT_TRUE(P().leader_recovering);
  EXPECT_EQ(h.AlterIsr("a", 0, {3}), 0);
  EXPECT_FALSE(P().leader_recovering);
  auto back = h.Proposal("a", 0, {3});
  back.mutable_partitions(0)->set_leader_recovering(true);
  EXPECT_EQ(Propose(back), Code(KafkaError::kInvalidRequest));
}

TEST_F(ReplicationControlTest, LeadershipReturnsToThePreferredReplicaOnceInSync) {
  h.Kill(1);
  EXPECT_EQ(P().leader, NodeId(2));
  h.StartBroker(1, 11);
  const auto beat_for = [&](int ms) {
    for (int t = 0; t < ms; t += 500) {
      for (int id : {1, 2, 3}) h.Beat(id);
      h.loop.Advance(Millis(500));
      h.quorum.CommitAll();
    }
  };
  beat_for(6000);
  EXPECT_EQ(P().leader, NodeId(2));  // not in sync yet
  EXPECT_EQ(h.AlterIsr("a", 0, {1, 2, 3}), 0);
  EXPECT_EQ(P().leader, NodeId(2));
  beat_for(6000);
  EXPECT_EQ(P().leader, NodeId(1));
  EXPECT_TRUE(h.controller->partition_lookup().not_preferred().empty());
}

TEST_F(ReplicationControlTest, LeadershipReturnsAtOnceWhenSomebodyAsks) {
  EXPECT_EQ(Elect(false), Code(KafkaError::kElectionNotNeeded));
  EXPECT_EQ(Elect(false, 7), Code(KafkaError::kUnknownTopicOrPartition));
  h.Kill(1);
  EXPECT_EQ(Elect(false), Code(KafkaError::kPreferredLeaderNotAvailable));
  h.StartBroker(1, 11);
  EXPECT_EQ(h.AlterIsr("a", 0, {1, 2, 3}), 0);
  EXPECT_EQ(P().leader, NodeId(2));
  EXPECT_EQ(Elect(false), 0);
  EXPECT_EQ(P().leader, NodeId(1));
  EXPECT_EQ(h.LastCause().trigger, "ElectLeaders");
}

TEST_F(ReplicationControlTest, AskedForAllOnlyThoseThatNeedAnElectionAreTold) {
  ASSERT_EQ(h.CreateTopic("b", 2, 3).error(), 0);
  h.Kill(1);
  h.StartBroker(1, 11);
  EXPECT_EQ(h.AlterIsr("a", 0, {1, 2, 3}), 0);
  pb::ElectLeadersRequest request;
  request.mutable_caller()->set_cluster_id("cluster");
  request.mutable_caller()->set_broker_id(-1);
  request.set_all(true);
  const auto response = h.Do<pb::ElectLeadersResponse>("ElectLeaders", request);
  bool told = false;
  for (const auto& topic : response.topics()) {
    for (const auto& partition : topic.partitions()) {
      if (topic.name() == "a") told = partition.error() == 0;
      EXPECT_NE(partition.error(), Code(KafkaError::kElectionNotNeeded)) << topic.name();
    }
  }
  EXPECT_TRUE(told);
  EXPECT_EQ(P().leader, NodeId(1));
}

TEST_F(ReplicationControlTest, AnUncleanElectionIsHeldWhereAPersonAsksAndNobodyLeads) {
  EXPECT_EQ(Elect(true), Code(KafkaError::kElectionNotNeeded));
  h.Kill(3);
  h.Kill(1);
  h.Kill(2);
  EXPECT_EQ(Elect(true), Code(KafkaError::kEligibleLeadersNotAvailable));
  h.StartBroker(3, 13);
  EXPECT_EQ(P().leader, kNoNode);
  EXPECT_EQ(Elect(true), 0);
  EXPECT_EQ(P().leader, NodeId(3));
  EXPECT_TRUE(P().leader_recovering);
}

// A broker with more partitions than one batch can hold.
TEST_F(ReplicationControlTest, FencingIsSplitOverBatchesIfItHasTo) {
  h.CreateTopic("big", 400, 3);
  h.quorum.set_max_batch_bytes(8000);
  const size_t before = h.quorum.log().size();
  h.Kill(2);
  EXPECT_GT(h.quorum.log().size(), before + 2);
  for (int p = 0; p < 400; ++p) {
    EXPECT_FALSE(Contains(h.Partition("big", p).isr, NodeId(2)));
    EXPECT_NE(h.Partition("big", p).leader, kNoNode);
  }
}

// A controller that was deposed half way: the next one finishes.
TEST_F(ReplicationControlTest, ANewControllerFinishesAHalfDoneFencing) {
  h.CreateTopic("big", 400, 3);
  h.quorum.set_max_batch_bytes(8000);
  h.BreakSession(2);
  h.loop.Advance(Millis(60));
  ASSERT_TRUE(h.quorum.CommitOne());
  h.quorum.Follow(NodeId(101), false);
  EXPECT_TRUE(h.controller->committed().FindBroker(NodeId(2))->fenced);
  EXPECT_TRUE(Contains(h.Partition("big", 399).isr, NodeId(2)));
  h.quorum.Lead();
  h.quorum.CommitAll();
  for (int p = 0; p < 400; ++p) EXPECT_FALSE(Contains(h.Partition("big", p).isr, NodeId(2)));
  EXPECT_EQ(h.LastCause().trigger, "controller-activated");
}

// The metadata log had no room for the rest: the same controller finishes.
TEST_F(ReplicationControlTest, AFencingThatTheLogTookInPartIsFinishedLater) {
  h.CreateTopic("big", 400, 3);
  h.quorum.set_max_batch_bytes(8000);
  h.quorum.FailProposals(absl::UnavailableError("full"), /*after=*/1);
  h.BreakSession(2);
  h.loop.Advance(Millis(60));
  h.quorum.FailProposals(absl::OkStatus());
  h.quorum.CommitAll();
  EXPECT_TRUE(h.controller->committed().FindBroker(NodeId(2))->fenced);
  ASSERT_TRUE(Contains(h.Partition("big", 399).isr, NodeId(2)));
  h.loop.Advance(Millis(1100));
  h.quorum.CommitAll();
  for (int p = 0; p < 400; ++p) EXPECT_FALSE(Contains(h.Partition("big", p).isr, NodeId(2)));
  EXPECT_EQ(h.LastCause().trigger, "operation-cut-short");
}

TEST_F(ReplicationControlTest, AFencingThatTheLogRefusesIsRepeated) {
  h.quorum.FailProposals(absl::ResourceExhaustedError("the disk is full"));
  h.Kill(1);
  ASSERT_EQ(P().leader, NodeId(1));
  h.quorum.FailProposals(absl::OkStatus());
  h.loop.Advance(Millis(1100));
  h.quorum.CommitAll();
  EXPECT_FALSE(h.controller->committed().IsUnfenced(NodeId(1)));
  EXPECT_EQ(P().leader, NodeId(2));
}

TEST_F(ReplicationControlTest, AnUnreadableLeaderStepsDownUntilItsBrokerRestarts) {
  h.CreateTopic("single", 1, 1);
  const int broker = h.Partition("single", 0).leader.value();
  auto report = h.Proposal("single", 0, {});
  report.mutable_partitions(0)->set_damaged(true);
  report.mutable_partitions(0)->set_unreadable(true);
  EXPECT_EQ(Propose(report), 0);
  EXPECT_EQ(h.Partition("single", 0).leader, kNoNode);
  h.Kill(broker);
  h.StartBroker(broker, 11);
  EXPECT_EQ(h.Partition("single", 0).leader, NodeId(broker));
  EXPECT_EQ(h.Partition("single", 0).recovery, PartitionRecovery());
}

TEST_F(ReplicationControlTest, AnUncleanElectionPassesOverUnreadableReplicas) {
  ASSERT_EQ(h.AlterIsr("a", 0, {1, 2}), 0);
  for (const int leader : {1, 2}) {
    ASSERT_EQ(P().leader, NodeId(leader));
    auto report = h.Proposal("a", 0, {});
    report.mutable_partitions(0)->set_unreadable(true);
    EXPECT_EQ(Propose(report), 0);
  }
  EXPECT_EQ(P().leader, kNoNode);
  EXPECT_EQ(Elect(/*unclean=*/true), 0);
  EXPECT_EQ(P().leader, NodeId(3));
  EXPECT_EQ(P().recovery.unclean_epoch, P().leader_epoch);
}

TEST(ElectionRulesTest, FollowEachChangeOfTheImage) {
  const ControllerConfig config = [] {
    ControllerConfig made;
    made.static_broker["min.insync.replicas"] = "2";
    return made;
  }();
  const PartitionLookup lookup;
  const ReplicationControl control(&config, &lookup);
  MetadataImage image;
  const auto after = [&](const std::string& record) {
    EXPECT_TRUE(Replay(image.index(), record, &image, nullptr).ok());
    return control.RulesFor(image, "a");
  };
  EXPECT_EQ(control.RulesFor(image, "a").min_insync_replicas, 2);
  EXPECT_EQ(after(testing::RegisterRecord(1, 0)).min_insync_replicas, 1);
  for (const int count : {3, 2}) {
    const auto rules =
        after(testing::TopicConfigRecord("a", "min.insync.replicas", std::to_string(count)));
    EXPECT_EQ(rules.min_insync_replicas, count);
    EXPECT_FALSE(rules.compare_logs);
  }
  EXPECT_TRUE(
      after(testing::FeatureRecord(std::string(kMetadataLevelFeature), kMovesLevel)).compare_logs);
  EXPECT_EQ(control.RulesFor(image, "b").min_insync_replicas, 1);
}

}  // namespace
}  // namespace quorate
