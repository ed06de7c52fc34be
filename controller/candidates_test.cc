#include "controller/candidates.h"

#include <algorithm>
#include <array>

#include "controller/testing/controller_harness.h"
#include "gtest/gtest.h"
#include "metadata/levels.h"
#include "metadata/partition_recovery.h"
#include "metadata/testing/records.h"
#include "proto/quorate/log_reports.pb.h"

namespace quorate {
namespace {

using testing::ControllerHarness;
using testing::Replicas;

// Partition t/0 has the replicas 1, 2 and 3 in sync, and min.insync.replicas is 2.
struct CandidateCluster : ControllerHarness {
  explicit CandidateCluster(int32_t level = kCandidatesLevel) : ControllerHarness(KeepingTopics()) {
    quorum.Lead();
    SetLevels({1, 2, 3}, level);
    for (const int id : {1, 2, 3}) StartBroker(id, id);
    AskForLevel(1, level);
    CreateTopic("t", 1, 3, {{"min.insync.replicas", "2"}});
  }
  static ControllerConfig KeepingTopics() {
    ControllerConfig config = Config();
    config.deleted_topic_retention_ms = 60'000;
    return config;
  }
  PartitionState State() const { return Partition("t", 0); }
  ReplicaList Intact() const { return InOrderOf(Replicas({1, 2, 3}), IntactCandidates(State())); }
  void KillAll() {
    BreakSession(1);
    BreakSession(2);
    Kill(3);
  }
  void Report(int id, int64_t end) {
    pb::TellLogsRequest request;
    *request.mutable_caller() = Caller(id);
    auto* const log = request.add_partitions();
    log->set_topic_id(Name("t", 0).topic_id.ToBytes());
    log->set_leader_epoch(State().leader_epoch.value());
    log->set_end_offset(end);
    log->set_flushes(true);
    Do<pb::TellLogsResponse>("TellLogs", request);
  }
};

TEST(Candidates, AnyTwoElectTheLongerLogAfterAllHaveCrashed) {
  std::array order = {1, 2, 3};
  do {
    CandidateCluster cluster;
    cluster.KillAll();
    cluster.StartBroker(order[0], 11);
    cluster.Report(order[0], 1000);
    cluster.StartBroker(order[1], 12);
    EXPECT_EQ(cluster.State().leader, kNoNode);
    cluster.Report(order[1], 100);
    EXPECT_EQ(cluster.State().leader, NodeId(order[0]));
    EXPECT_EQ(cluster.Intact(), Replicas({1, 2, 3}));
    EXPECT_EQ(cluster.AlterIsr("t", 0, {order[0], order[1]}), 0);
    EXPECT_EQ(cluster.State().recovery, PartitionRecovery());
  } while (std::ranges::next_permutation(order).found);
}

TEST(Candidates, ANewPartitionHasAllReplicasAsCandidatesUntilItCanCommit) {
  CandidateCluster cluster;
  cluster.Kill(1);
  cluster.CreateTopic("two", 1, 3, {{"min.insync.replicas", "2"}});
  EXPECT_EQ(cluster.Partition("two", 0).recovery, PartitionRecovery());
  cluster.Kill(2);
  cluster.CreateTopic("one", 1, 3, {{"min.insync.replicas", "2"}});
  EXPECT_EQ(IntactCandidates(cluster.Partition("one", 0)).size(), 3U);
  cluster.StartBroker(2, 12);
  EXPECT_EQ(cluster.AlterIsr("one", 0, {2, 3}), 0);
  EXPECT_EQ(cluster.Partition("one", 0).recovery, PartitionRecovery());
}

TEST(Candidates, EqualLogsAreInSyncAtOnce) {
  CandidateCluster cluster;
  cluster.KillAll();
  for (const int id : {1, 2}) cluster.StartBroker(id, 10 + id);
  for (const int id : {1, 2}) cluster.Report(id, 100);
  EXPECT_EQ(cluster.State().isr, Without(cluster.State().replicas, NodeId(3)));
  EXPECT_EQ(cluster.State().recovery, PartitionRecovery());
}

TEST(Candidates, AFailoverAmongResponsiveBrokersNeedsNoConfirmation) {
  CandidateCluster cluster;
  cluster.Kill(1);
  EXPECT_EQ(cluster.Intact(), Replicas({2, 3}));
  EXPECT_EQ(cluster.State().recovery, PartitionRecovery());
}

TEST(Candidates, AReplicaStaysOneUntilASilentLeaderConfirmsTheIsr) {
  CandidateCluster cluster;
  cluster.loop.Advance(Millis(1000));
  cluster.Kill(1);
  EXPECT_TRUE(cluster.State().recovery.is_isr_unconfirmed);
  EXPECT_EQ(cluster.Intact(), Replicas({1, 2, 3}));
  EXPECT_EQ(cluster.AlterIsr("t", 0, {2, 3}), 0);
  EXPECT_EQ(cluster.State().recovery, PartitionRecovery());
}

TEST(Candidates, ALeaderBesideAnEmptyDiskIsNotProven) {
  CandidateCluster cluster;
  cluster.Kill(3);
  cluster.Kill(2);
  cluster.Kill(1);
  pb::RegisterBrokerRequest empty = cluster.Registration(1, 11);
  empty.set_log_directory_ids(0, testing::TestUuid(7).ToBytes());
  cluster.Do<pb::RegisterBrokerResponse>("RegisterBroker", empty);
  cluster.OpenSession(1);
  cluster.StartBroker(2, 12);
  cluster.StartBroker(3, 13);
  cluster.Report(1, 0);
  cluster.Report(3, 100);
  EXPECT_EQ(cluster.State().leader, kNoNode);
  cluster.Report(2, 200);
  EXPECT_EQ(cluster.State().leader, NodeId(2));
  EXPECT_EQ(FirstCompleteEpoch(cluster.State()), cluster.State().leader_epoch);
}

void RestartWhileDeleted(bool is_clean) {
  CandidateCluster cluster;
  pb::DeleteTopicsRequest deletion;
  *deletion.mutable_caller() = cluster.Caller(1);
  deletion.add_topics()->set_name("t");
  cluster.Do<pb::DeleteTopicsResponse>("DeleteTopics", deletion);
  cluster.KillAll();
  for (const int id : {1, 2, 3}) {
    cluster.StartBroker(id, 10 + id, is_clean ? cluster.Caller(id).broker_epoch() : -1);
  }
  pb::RestoreTopicsRequest restore;
  *restore.mutable_caller() = cluster.Caller(1);
  restore.add_topics()->set_name("t");
  cluster.Do<pb::RestoreTopicsResponse>("RestoreTopics", restore);
  cluster.Report(3, 100);
  EXPECT_EQ(cluster.State().leader, kNoNode);
  cluster.Report(1, 1000);
  EXPECT_EQ(cluster.State().leader, NodeId(1));
}

TEST(Candidates, ADeletedTopicKeepsThemThroughACrash) { RestartWhileDeleted(false); }

TEST(Candidates, ARestoredTopicComparesItsLogsWithoutACrashToo) { RestartWhileDeleted(true); }

TEST(Candidates, NoneAreStoredWhileARollbackIsPossible) {
  CandidateCluster cluster(kCandidatesLevel - 1);
  cluster.KillAll();
  for (const int id : {1, 2, 3}) {
    cluster.StartBroker(id, 10 + id);
    EXPECT_EQ(cluster.State().recovery, PartitionRecovery());
  }
  EXPECT_NE(cluster.State().leader, kNoNode);
}

}  // namespace
}  // namespace quorate
