// Replication among brokers: roles, high watermark, ISR, divergence. One test per scenario.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/fault_point.h"
#include "broker/replica/testing/replica_cluster.h"
#include "proto/kafka/status_to_error.h"

namespace quorate::testing {
namespace {

using kafka::ErrorFor;
using kafka::KafkaError;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

// Broker 1 leads it; broker 2 is down, out of the ISR, and lacks a record.
TopicPartition MakeTopicWithoutFollower(ReplicaCluster& cluster) {
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.Crash(2);
  cluster.Fence(2);
  cluster.Produce(1, id, "a");
  cluster.Run();
  return id;
}

TEST(ReplicationTest, AcksAllIsAnsweredOnceAllInSyncReplicasHoldTheRecords) {
  ReplicaCluster cluster(3);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
  const auto produced = cluster.Produce(1, id, "a");
  cluster.Run();
  ASSERT_TRUE(produced->outcome.has_value());
  EXPECT_TRUE(produced->outcome->status.ok()) << produced->outcome->status;
  EXPECT_EQ(produced->outcome->base_offset, Offset(0));
  for (int broker : {1, 2, 3}) {
    EXPECT_EQ(cluster.Positions(broker, id).flushed_end_offset, Offset(1)) << broker;
    EXPECT_THAT(cluster.Values(broker, id), ElementsAre("a"));
  }
}

TEST(ReplicationTest, AnImpossibleEndOfAnEpochCutsNothing) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.Produce(1, id, "a");
  cluster.Run();
  Partition* const follower = cluster.partition(2, id);
  const std::optional<FetchPartition> fetch = follower->follower().NextFetch();
  ASSERT_TRUE(fetch.has_value());
  LeaderResponse answer;
  answer.diverging = EpochEndOffset{LeaderEpoch(0), Offset(-1)};
  std::optional<FollowerRole::Result> result;
  follower->follower().HandleResponse(*fetch, answer,
                                      [&](FollowerRole::Result ended) { result = ended; });
  EXPECT_EQ(result, FollowerRole::Result::kRetry);
  cluster.Run();
  EXPECT_THAT(cluster.Values(2, id), ElementsAre("a"));
}

TEST(ReplicationTest, FollowersLearnTheHighWatermarkWithoutFurtherRecords) {
  ReplicaCluster cluster(3);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
  cluster.Produce(1, id, "a");
  cluster.Run(std::chrono::milliseconds(1));
  for (int broker : {1, 2, 3}) {
    EXPECT_EQ(cluster.Positions(broker, id).high_watermark, Offset(1)) << broker;
  }
}

TEST(ReplicationTest, AcksAllWaitsForTheFollowersFlush) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.broker(2).pool->hold = true;
  const auto produced = cluster.Produce(1, id, "a");
  cluster.Run();
  EXPECT_THAT(cluster.Values(2, id), ElementsAre("a"));
  EXPECT_FALSE(produced->outcome.has_value());
  EXPECT_EQ(cluster.Positions(1, id).high_watermark, Offset(0));
  cluster.broker(2).pool->Release();
  cluster.Run();
  EXPECT_TRUE(produced->outcome.has_value());
}

TEST(ReplicationTest, AcksAllWaitsForTheLeadersOwnFlush) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.broker(1).pool->hold = true;
  const auto produced = cluster.Produce(1, id, "a");
  cluster.Run();
  EXPECT_EQ(cluster.Positions(2, id).flushed_end_offset, Offset(1));
  EXPECT_FALSE(produced->outcome.has_value());
  cluster.broker(1).pool->Release();
  cluster.Run();
  EXPECT_TRUE(produced->outcome.has_value());
}

TEST(ReplicationTest, AtDurabilityOsNoFlushIsAwaited) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2}, {{"quorate.durability", "os"}});
  cluster.broker(1).pool->hold = true;
  cluster.broker(2).pool->hold = true;
  const auto produced = cluster.Produce(1, id, "a");
  cluster.Run();
  ASSERT_TRUE(produced->outcome.has_value());
  EXPECT_TRUE(produced->outcome->status.ok());
}

TEST(ReplicationTest, OneFlushAtATimeCoversWhatCameMeanwhile) {
  ReplicaCluster cluster(1);
  const TopicPartition id = cluster.MakeTopic("t", {1});
  cluster.Produce(1, id, "warm up");
  cluster.Run();
  cluster.broker(1).pool->hold = true;
  std::vector<std::shared_ptr<ReplicaCluster::Produced>> all;
  for (int i = 0; i < 5; ++i) {
    all.push_back(cluster.Produce(1, id, "x"));
    cluster.Run(std::chrono::milliseconds(1));
  }
  EXPECT_EQ(cluster.broker(1).pool->held.size(), 1u);
  cluster.broker(1).pool->Release();
  cluster.Run();
  for (const auto& one : all) EXPECT_TRUE(one->outcome.has_value());
}

TEST(ReplicationTest, AcksOneIsAnsweredAtTheAppend) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.broker(1).pool->hold = true;
  const auto produced = cluster.Produce(1, id, "a", 1);
  cluster.loop().RunPosted();
  ASSERT_TRUE(produced->outcome.has_value());
  EXPECT_TRUE(produced->outcome->status.ok());
  EXPECT_EQ(cluster.Positions(1, id).high_watermark, Offset(0));
}

// Scenario A1: a follower never cuts what its high watermark does not cover yet.
TEST(ReplicationTest, A1RecordsAboveTheFollowersHighWatermarkSurviveItsRestart) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.Produce(1, id, "m1");
  cluster.Run();
  cluster.broker(1).pool->hold = true;  // the leader's flush hangs: its high watermark stays
  const auto second = cluster.Produce(1, id, "m2");
  cluster.Run();
  EXPECT_EQ(cluster.Positions(2, id).high_watermark, Offset(1));
  cluster.Crash(2);
  cluster.Restart(2);
  cluster.broker(1).pool->Release();
  cluster.Run();
  cluster.Crash(1);
  cluster.Fence(1);
  cluster.Run();
  EXPECT_THAT(cluster.Values(2, id), ElementsAre("m1", "m2"));
}

TEST(ReplicationTest, A1MutantLosesThem) {
  const ScopedMutants mutant("truncate-to-own-high-watermark");
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.Produce(1, id, "m1");
  cluster.Run(std::chrono::seconds(6));  // the high watermark is in the checkpoint
  cluster.broker(1).pool->hold = true;
  cluster.Produce(1, id, "m2");
  cluster.Run();
  cluster.Crash(2);
  cluster.Crash(1);
  cluster.Restart(2);
  cluster.Run();
  EXPECT_THAT(cluster.Values(2, id), ElementsAre("m1"));
}

// Broker 1 led, has a record that no other has, and is down; broker 2 leads with another one.
TopicPartition LeaveAFork(ReplicaCluster& cluster) {
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.Produce(1, id, "a");
  cluster.Run();
  cluster.hub().cut.insert("host2");
  cluster.Crash(2);  // only the process: its disk has "a"
  cluster.Produce(1, id, "fork", 1);
  cluster.Run(std::chrono::milliseconds(1));
  cluster.Crash(1);
  cluster.hub().cut.clear();
  cluster.Restart(2);
  cluster.Commit({IsrRecord(id.topic_id, 0, {2}, 2)});
  cluster.Run();
  cluster.Produce(2, id, "b");
  cluster.Run();
  return id;
}

TEST(ReplicationTest, AnOpenLogIsNotOpenedAgain) {
  ReplicaCluster cluster(1);
  const TopicPartition id = cluster.MakeTopic("t", {1});
  cluster.Run();
  Partition* const partition = cluster.partition(1, id);
  const Log* const log = partition->log();
  ASSERT_NE(log, nullptr);
  partition->lifecycle().Open();
  cluster.Run();
  EXPECT_EQ(partition->log(), log);
}

// It starts and follows, but does not reach its leader until `hub().cut` is cleared.
void RestartCutOff(ReplicaCluster& cluster, const TopicPartition& id) {
  cluster.hub().cut.insert("host2");
  cluster.Restart(1);
  cluster.Run();
  ASSERT_TRUE(cluster.partition(1, id)->Is<replica::Following>());
}

// Scenario A2 and the divergence of unacknowledged tails: the old leader cuts its fork.
TEST(ReplicationTest, A2ADeposedLeaderCutsWhatTheNewOneDoesNotHave) {
  ReplicaCluster cluster(2);
  const TopicPartition id = LeaveAFork(cluster);
  cluster.Restart(1);
  cluster.Run(std::chrono::seconds(2));
  EXPECT_THAT(cluster.Values(1, id), ElementsAre("a", "b"));
  EXPECT_THAT(cluster.Values(2, id), ElementsAre("a", "b"));
  EXPECT_EQ(cluster.replicas(1).stats().truncations, 1);
  EXPECT_EQ(cluster.image().FindPartition(id)->isr.size(), 2u);
}

// Scenario H5: the loop does not wait for the cut, and a newer role waits until it is over.
TEST(ReplicationTest, H5ThePoolCutsAForkWhileTheLoopGoesOn) {
  ReplicaCluster cluster(2);
  const TopicPartition id = LeaveAFork(cluster);
  RestartCutOff(cluster, id);
  const Partition* const forked = cluster.partition(1, id);
  cluster.broker(1).pool->hold = true;
  cluster.hub().cut.clear();
  cluster.Run(std::chrono::seconds(2));
  EXPECT_TRUE(forked->handle().job() == LogHandle::Job::kTruncate);
  EXPECT_TRUE(forked->Is<replica::Truncating>());
  cluster.Commit({IsrRecord(id.topic_id, 0, {2}, 2)});  // a newer epoch
  cluster.Run();
  EXPECT_TRUE(forked->Is<replica::Truncating>());
  cluster.broker(1).pool->Release();
  cluster.Run(std::chrono::seconds(2));
  EXPECT_TRUE(forked->Is<replica::Following>());
  EXPECT_THAT(cluster.Values(1, id), ElementsAre("a", "b"));
  EXPECT_EQ(cluster.replicas(1).stats().truncations, 1);
}

// Scenario G4.
TEST(ReplicationTest, G4ACutThatLacksSpaceIsRepeatedUntilThereIsSome) {
  ReplicaCluster cluster(2);
  const TopicPartition id = LeaveAFork(cluster);
  RestartCutOff(cluster, id);
  bool full = true;
  int refused = 0;
  cluster.broker(1).files.set_hook([&](MemoryFileSystem::Op, const std::string& path) {
    if (!full || path.find("t-0") == std::string::npos) return absl::OkStatus();
    ++refused;
    return absl::ResourceExhaustedError("no space");
  });
  cluster.hub().cut.clear();
  cluster.Run(std::chrono::seconds(2));
  EXPECT_GT(refused, 3);
  EXPECT_EQ(cluster.replicas(1).stats().offline_partitions, 0);
  full = false;
  cluster.Run(std::chrono::seconds(2));
  EXPECT_THAT(cluster.Values(1, id), ElementsAre("a", "b"));
}

// Scenario A5: the same leader in a newer epoch still makes followers compare.
TEST(ReplicationTest, A5ANewEpochOfTheSameLeaderIsFollowedAnew) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.Produce(1, id, "a");
  cluster.Run();
  cluster.Commit({IsrRecord(id.topic_id, 0, {1, 2}, 1)});
  cluster.Run();
  const auto produced = cluster.Produce(1, id, "b");
  cluster.Run();
  ASSERT_TRUE(produced->outcome.has_value());
  EXPECT_TRUE(produced->outcome->status.ok());
  EXPECT_EQ(produced->outcome->leader_epoch, LeaderEpoch(1));
  EXPECT_EQ(cluster.partition(2, id)->log()->latest_epoch(), LeaderEpoch(1));
}

// Scenario A6: an election without records still begins an epoch.
TEST(ReplicationTest, A6AnElectionBeginsItsEpochAtTheLogEnd) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.Produce(1, id, "a");
  cluster.Run();
  cluster.Commit({IsrRecord(id.topic_id, 0, {1, 2}, 2)});
  cluster.Commit({IsrRecord(id.topic_id, 0, {1, 2}, 1)});
  cluster.Run();
  EpochEndQuery query;
  query.partition = id;
  query.epoch = LeaderEpoch(0);
  EXPECT_EQ(cluster.replicas(1).EndOffsetsFor({query})[0].end.end_offset, Offset(1));
  query.epoch = LeaderEpoch(2);
  EXPECT_EQ(cluster.replicas(1).EndOffsetsFor({query})[0].end,
            (EpochEndOffset{LeaderEpoch(2), Offset(1)}));
}

// Scenario A15: below the leader's log start a follower begins anew, all positions together.
TEST(ReplicationTest, A15AFollowerBelowTheLeadersLogStartBeginsAnew) {
  ReplicaCluster cluster(2);
  const TopicPartition id =
      cluster.MakeTopic("t", {1, 2}, {{"segment.bytes", "1048576"}, {"retention.bytes", "1"}});
  cluster.Produce(1, id, "a");
  cluster.Run();
  cluster.Crash(2);
  cluster.Fence(2);
  for (int i = 0; i < 3; ++i) cluster.Produce(1, id, std::string(900000, 'x'));
  cluster.Run();
  cluster.partition(1, id)->maintenance().RunRetention();
  const Offset start = cluster.Positions(1, id).log_start_offset;
  ASSERT_GT(start, Offset(1));
  cluster.Restart(2);
  cluster.Run(std::chrono::seconds(2));
  const PartitionPositions follower = cluster.Positions(2, id);
  EXPECT_EQ(follower.log_start_offset, start);
  EXPECT_EQ(follower.end_offset, Offset(4));
  EXPECT_EQ(follower.high_watermark, Offset(4));
}

// Scenario I8.
TEST(ReplicationTest, I8AFollowerDeletesWhatItsLeaderDidAndNoMore) {
  ReplicaCluster cluster(2);
  const TopicPartition id =
      cluster.MakeTopic("t", {1, 2}, {{"segment.bytes", "1048576"}, {"retention.ms", "1000"}});
  for (int i = 0; i < 3; ++i) cluster.Produce(1, id, std::string(900000, 'x'));
  cluster.Run(std::chrono::seconds(3));
  cluster.partition(2, id)->maintenance().RunRetention();
  cluster.Run();
  EXPECT_EQ(cluster.Positions(2, id).log_start_offset, Offset(0));
  // Taken back before the leader looked: all is kept, whoever leads next.
  cluster.Commit({TopicConfigRecord("t", "retention.ms", "-1")});
  cluster.partition(1, id)->maintenance().RunRetention();
  cluster.Run();
  cluster.Commit({IsrRecord(id.topic_id, 0, {1, 2}, 2)});
  cluster.Run();
  EXPECT_EQ(cluster.Values(2, id).size(), 3u);
  // What a leader deletes, its follower does at once.
  cluster.Commit({TopicConfigRecord("t", "retention.ms", "1000")});
  cluster.partition(2, id)->maintenance().RunRetention();
  cluster.Run();
  EXPECT_EQ(cluster.Positions(2, id).log_start_offset, Offset(3));
  EXPECT_EQ(cluster.Positions(1, id).log_start_offset, Offset(3));
}

TEST(ReplicationTest, RetentionWaitsWhileCleanupIsPaused) {
  ReplicaCluster cluster(1);
  const TopicPartition id = cluster.MakeTopic(
      "t", {1},
      {{"retention.ms", "1000"}, {"retention.bytes", "0"}, {"quorate.cleanup.paused", "true"}});
  cluster.Produce(1, id, "a");
  cluster.Run(std::chrono::seconds(3));
  cluster.partition(1, id)->maintenance().RunRetention();
  cluster.Run();
  EXPECT_EQ(cluster.Positions(1, id).log_start_offset, Offset(0));
  cluster.Commit({RemoveTopicConfigRecord("t", "quorate.cleanup.paused")});
  cluster.partition(1, id)->maintenance().RunRetention();
  cluster.Run();
  EXPECT_EQ(cluster.Positions(1, id).log_start_offset, Offset(1));
}

// Scenario A18.
TEST(ReplicationTest, A18ListOffsetsIsRefusedWhileTheHighWatermarkLagsAfterAnElection) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.Produce(1, id, "a");
  cluster.Run();
  cluster.broker(1).pool->hold = true;
  cluster.Produce(1, id, "b");
  cluster.Run();
  cluster.broker(1).pool->hold = false;
  ASSERT_EQ(cluster.Positions(2, id).high_watermark, Offset(1));
  cluster.broker(1).deaf = true;  // broker 1 does not follow yet, so the high watermark lags
  cluster.Commit({IsrRecord(id.topic_id, 0, {1, 2}, 2)});
  cluster.loop().RunPosted();
  const auto latest = [&] {
    ListOffsetsQuery query;
    query.partition = id;
    ListOffsetsOutcome outcome;
    cluster.replicas(2).ListOffsets(
        {query}, [&](std::vector<ListOffsetsOutcome> outcomes) { outcome = outcomes[0]; });
    return outcome;
  };
  EXPECT_EQ(ErrorFor(latest().status), KafkaError::kOffsetNotAvailable);
  cluster.broker(1).deaf = false;
  cluster.broker(1).pool->Release();
  cluster.Tell(1);
  cluster.Run(std::chrono::seconds(1));
  EXPECT_EQ(latest().offset, Offset(2));
}

// Scenario B1/B2: below min.insync.replicas nothing is committed.
TEST(ReplicationTest, B2BelowMinIsrAcksAllIsRefusedAndTheHighWatermarkStays) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2}, {{"min.insync.replicas", "2"}});
  cluster.Produce(1, id, "a");
  cluster.Run();
  const auto waiting = cluster.Produce(1, id, "b");
  cluster.broker(2).pool->hold = true;
  cluster.Run();
  cluster.Crash(2);
  cluster.Fence(2);
  cluster.Run();
  ASSERT_TRUE(waiting->outcome.has_value());
  EXPECT_EQ(ErrorFor(waiting->outcome->status), KafkaError::kNotEnoughReplicasAfterAppend);
  const auto refused = cluster.Produce(1, id, "c");
  const auto one = cluster.Produce(1, id, "d", 1);
  cluster.Run();
  EXPECT_EQ(ErrorFor(refused->outcome->status), KafkaError::kNotEnoughReplicas);
  EXPECT_TRUE(one->outcome->status.ok());
  EXPECT_EQ(cluster.Positions(1, id).high_watermark, Offset(1));
  EXPECT_THAT(cluster.Values(1, id, cluster.Positions(1, id).high_watermark), ElementsAre("a"));
}

// Scenario B3, B5: a fenced replica comes back by catching up, with its new broker epoch.
TEST(ReplicationTest, B3AReplicaThatCaughtUpJoinsTheIsrWithItsBrokerEpoch) {
  ReplicaCluster cluster(2);
  const TopicPartition id = MakeTopicWithoutFollower(cluster);
  ASSERT_EQ(cluster.image().FindPartition(id)->isr.size(), 1u);
  cluster.Restart(2);
  cluster.Run(std::chrono::seconds(1));
  EXPECT_EQ(cluster.image().FindPartition(id)->isr.size(), 2u);
  ASSERT_FALSE(cluster.proposals.empty());
  EXPECT_EQ(cluster.proposals.back().isr.back(),
            (IsrMember{NodeId(2), BrokerEpoch(cluster.broker(2).epoch)}));
  EXPECT_EQ(cluster.readings(1).isr_expands, 1);
}

TEST(ReplicationTest, AFollowerThatLagsLeavesTheIsrAfterTheLagTime) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.broker(2).pool->hold = true;  // it cannot flush, so it cannot acknowledge
  const auto produced = cluster.Produce(1, id, "a");
  cluster.Run(std::chrono::milliseconds(29900));
  EXPECT_EQ(cluster.image().FindPartition(id)->isr.size(), 2u);
  cluster.Run(std::chrono::milliseconds(200));
  EXPECT_EQ(cluster.image().FindPartition(id)->isr.size(), 1u);
}

// Its fetch waits at a leader whose answers no longer arrive.
TEST(ReplicationTest, AFollowerGivesUpADeadConnectionBeforeItsLagCounts) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.Run(std::chrono::seconds(1));
  cluster.hub().dead_streams = cluster.hub().streams;
  const auto produced = cluster.Produce(1, id, "a");
  cluster.Run(std::chrono::seconds(16));
  EXPECT_TRUE(produced->outcome.has_value());
  cluster.Run(std::chrono::seconds(16));
  EXPECT_TRUE(cluster.proposals.empty());
}

TEST(ReplicationTest, AnIdleFollowerThatIsGoneDoesNotLeaveTheIsrByTime) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.Run(std::chrono::seconds(1));
  cluster.Crash(2);
  cluster.Run(std::chrono::minutes(5));
  EXPECT_EQ(cluster.image().FindPartition(id)->isr.size(), 2u);
  EXPECT_TRUE(cluster.proposals.empty());
}

// Scenario B7.
TEST(ReplicationTest, B7ALostAlterPartitionReplyIsAskedAgainAndConverges) {
  ReplicaCluster cluster(2);
  const TopicPartition id = MakeTopicWithoutFollower(cluster);
  cluster.isr_mode = ReplicaCluster::IsrMode::kLoseReply;
  cluster.Restart(2);
  cluster.Run(std::chrono::seconds(5));
  EXPECT_EQ(cluster.image().FindPartition(id)->isr.size(), 2u);
  EXPECT_FALSE(cluster.partition(1, id)->leader_state()->pending().has_value());
  const auto produced = cluster.Produce(1, id, "b");
  cluster.Run();
  EXPECT_TRUE(produced->outcome.has_value());
}

// Else a refusal of the one copy hides that the other is carried out (invariant I11).
TEST(ReplicationTest, AProposalIsNotSentASecondTimeBeforeItsOutcome) {
  ReplicaCluster cluster(2);
  const TopicPartition id = MakeTopicWithoutFollower(cluster);
  cluster.isr_mode = ReplicaCluster::IsrMode::kRefuse;
  cluster.Restart(2);
  const size_t before = cluster.proposals.size();
  while (cluster.proposals.size() == before) cluster.Run(std::chrono::milliseconds(1));
  cluster.isr_mode = ReplicaCluster::IsrMode::kHold;
  const size_t refused = cluster.proposals.size();
  cluster.Produce(1, id, "b");  // the next fetch leads to the next proposal
  cluster.Run(std::chrono::seconds(10));
  EXPECT_EQ(cluster.proposals.size(), refused + 1);
  EXPECT_TRUE(cluster.partition(1, id)->leader_state()->InMaximalIsr(NodeId(2)));
}

// Scenario F5.
TEST(ReplicationTest, F5BytesOfADeletedTopicAreNeverServedUnderANewId) {
  ReplicaCluster cluster(1);
  const TopicPartition old = cluster.MakeTopic("t", {1});
  cluster.Produce(1, old, "old");
  cluster.Run();
  cluster.StopCleanly(1);
  cluster.Commit({RemoveTopicRecord(old.topic_id)});
  const TopicPartition id = cluster.MakeTopic("t", {1});
  cluster.Restart(1);
  EXPECT_THAT(cluster.Values(1, id), IsEmpty());
  EXPECT_EQ(cluster.replicas(1).stats().stray_directories, 1);
  cluster.Produce(1, id, "new");
  cluster.Run();
  EXPECT_THAT(cluster.Values(1, id), ElementsAre("new"));
}

TEST(ReplicationTest, ATopicMadeAnewAtOnceStartsEmpty) {
  ReplicaCluster cluster(1);
  const TopicPartition old = cluster.MakeTopic("t", {1});
  cluster.Produce(1, old, "old");
  cluster.Run(std::chrono::seconds(10));  // checkpoints are written
  cluster.Commit({RemoveTopicRecord(old.topic_id)});
  const TopicPartition id = cluster.MakeTopic("t", {1});
  cluster.Run();
  EXPECT_THAT(cluster.Values(1, id), IsEmpty());
  cluster.Crash(1, true);
  cluster.Restart(1);
  EXPECT_THAT(cluster.Values(1, id), IsEmpty());
}

TEST(ReplicationTest, ACleanStopVouchesForTheBrokerEpoch) {
  ReplicaCluster cluster(1);
  const TopicPartition id = cluster.MakeTopic("t", {1});
  cluster.Produce(1, id, "a");
  cluster.Run();
  const int64_t epoch = cluster.broker(1).epoch;
  cluster.StopCleanly(1);
  cluster.Restart(1);
  EXPECT_EQ(cluster.broker(1).previous_epoch, BrokerEpoch(epoch));
  EXPECT_EQ(cluster.Positions(1, id).high_watermark, Offset(1));
  cluster.Crash(1);
  cluster.Restart(1);
  EXPECT_EQ(cluster.broker(1).previous_epoch, kNoBrokerEpoch);
}

TEST(ReplicationTest, AcknowledgedRecordsSurviveThePowerLossOfAll) {
  ReplicaCluster cluster(3);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3}, {{"min.insync.replicas", "2"}});
  std::vector<std::string> acknowledged;
  for (int i = 0; i < 20; ++i) {
    const std::string value = std::to_string(i);
    const auto produced = cluster.Produce(1, id, value);
    cluster.Run(std::chrono::milliseconds(1));
    if (produced->outcome.has_value() && produced->outcome->status.ok()) {
      acknowledged.push_back(value);
    }
  }
  ASSERT_EQ(acknowledged.size(), 20u);
  for (int broker : {1, 2, 3}) cluster.Crash(broker, true);
  for (int broker : {1, 2, 3}) cluster.Restart(broker);
  cluster.Run(std::chrono::seconds(2));
  for (int broker : {1, 2, 3}) EXPECT_EQ(cluster.Values(broker, id), acknowledged) << broker;
}

TEST(ReplicationTest, G21ADamagedReplicaOutsideTheIsrIsFetchedAnew) {
  ReplicaCluster cluster(3);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
  cluster.Produce(1, id, "a");
  cluster.Produce(1, id, "b");
  cluster.Run();
  cluster.Crash(3);
  cluster.Fence(3);
  cluster.broker(3).files.CorruptByte("/data/t-0/00000000000000000000.log", 65, '!');
  cluster.Restart(3);
  cluster.Run(std::chrono::seconds(3));
  EXPECT_THAT(cluster.Values(3, id), ElementsAre("a", "b"));
  EXPECT_TRUE(cluster.partition(3, id)->lifecycle().damage().was_replaced());
}

// The empty broker 3 asks the leader for a corrupt batch while broker 2 cannot read its own copy.
void ResignOverCorruption(ReplicaCluster& cluster) {
  constexpr char kSegment[] = "/data/t-0/00000000000000000000.log";
  cluster.Run(TrustedBatches::kTrust);
  cluster.broker(2).files.FailReads(kSegment);
  cluster.Restart(3);
  const auto has_resigned = [&] {
    return std::ranges::any_of(cluster.proposals, &IsrProposal::damaged);
  };
  for (int i = 0; i < 400 && !has_resigned(); ++i) cluster.Run();
  cluster.broker(2).files.MendReads(kSegment);
  cluster.Run(std::chrono::seconds(15));
}

TEST(ReplicationTest, G21ALeaderThatCannotRepairABatchGivesUpTheLeadAndFetchesAnew) {
  ReplicaCluster cluster(3);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
  for (const char* value : {"a", "b", "c"}) {
    cluster.Produce(1, id, value);
    cluster.Run();
  }
  cluster.Crash(3);
  cluster.Fence(3);
  cluster.broker(3).files.Wipe();
  ASSERT_TRUE(cluster.broker(3).files.CreateDirectories("/data").ok());
  cluster.broker(1).files.CorruptByte("/data/t-0/00000000000000000000.log", 65, '!');
  ResignOverCorruption(cluster);
  EXPECT_EQ(cluster.image().FindPartition(id)->leader, NodeId(2));
  EXPECT_TRUE(cluster.partition(1, id)->lifecycle().damage().was_replaced());
  for (int broker : {1, 2, 3}) {
    EXPECT_THAT(cluster.Values(broker, id), ElementsAre("a", "b", "c")) << broker;
  }
}

// A deposed leader has to cut its log and meets damage there: that costs this log, not the
// directory.
TEST(ReplicationTest, G21ACutThatMeetsDamageEndsInALogThatIsFetchedAnew) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.Produce(1, id, "a");
  cluster.Run();
  cluster.hub().cut.insert("host2");
  cluster.Crash(2);
  cluster.Produce(1, id, "fork", 1);
  cluster.Run(std::chrono::milliseconds(1));
  cluster.Restart(2);
  constexpr int64_t kLength = 9;  // of the first batch
  cluster.broker(1).files.CorruptByte("/data/t-0/00000000000000000000.log", kLength, '!');
  cluster.Commit({IsrRecord(id.topic_id, 0, {2}, 2)});
  cluster.hub().cut.clear();
  cluster.Run(std::chrono::seconds(10));
  cluster.Produce(2, id, "b");
  cluster.Run(std::chrono::seconds(2));
  EXPECT_TRUE(cluster.partition(1, id)->lifecycle().damage().was_replaced());
  EXPECT_THAT(cluster.Values(1, id), ElementsAre("a", "b"));
  EXPECT_THAT(cluster.broker(1).failed_directories, IsEmpty());
}

// What lacked space was for a log that is gone.
TEST(ReplicationTest, ALogFetchedAnewDoesNotWaitForTheFlushOfTheOldOne) {
  ReplicaCluster cluster(3);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
  cluster.Produce(1, id, "a");
  cluster.Run();
  cluster.Crash(3);
  cluster.Fence(3);
  cluster.broker(3).files.Wipe();
  ASSERT_TRUE(cluster.broker(3).files.CreateDirectories("/data").ok());
  cluster.broker(1).files.CorruptByte("/data/t-0/00000000000000000000.log", 65, '!');
  bool full = true;
  cluster.broker(1).files.set_hook([&full](MemoryFileSystem::Op, const std::string& path) {
    return full && path.ends_with(".tmp") ? absl::ResourceExhaustedError("no space")
                                          : absl::OkStatus();
  });
  cluster.Commit({IsrRecord(id.topic_id, 0, {1, 2}, 1)});  // an epoch to write down
  cluster.Produce(1, id, "b");
  cluster.Run();
  ResignOverCorruption(cluster);
  full = false;
  cluster.Run(std::chrono::seconds(5));
  EXPECT_EQ(cluster.image().FindPartition(id)->leader, NodeId(2));
  EXPECT_TRUE(cluster.partition(1, id)->lifecycle().damage().was_replaced());
  EXPECT_THAT(cluster.Values(1, id), ElementsAre("a", "b"));
}

TEST(ReplicationTest, G1ADamagedReplicaThatIsCountedOnIsOfflineAndLeftAsItIs) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.Produce(1, id, "a");
  cluster.Run();
  cluster.Crash(2);
  cluster.Fence(2);
  cluster.Crash(1);
  cluster.Fence(1);
  cluster.broker(1).files.CorruptByte("/data/t-0/00000000000000000000.log", 65, '!');
  const std::string before =
      *cluster.broker(1).files.ReadFile("/data/t-0/00000000000000000000.log");
  cluster.Restart(1);
  cluster.Run(std::chrono::seconds(3));
  EXPECT_TRUE(cluster.partition(1, id)->Is<replica::Offline>());
  EXPECT_EQ(*cluster.broker(1).files.ReadFile("/data/t-0/00000000000000000000.log"), before);
}

TEST(ReplicationTest, AFailedSyncTakesTheDirectoryOutOfService) {
  ReplicaCluster cluster(1);
  const TopicPartition id = cluster.MakeTopic("t", {1});
  cluster.Produce(1, id, "a");
  cluster.Run();
  cluster.broker(1).files.set_hook([](MemoryFileSystem::Op op, const std::string&) {
    return op == MemoryFileSystem::Op::kSync ? absl::DataLossError("bad disk") : absl::OkStatus();
  });
  const auto produced = cluster.Produce(1, id, "b");
  cluster.Run();
  ASSERT_TRUE(produced->outcome.has_value());
  EXPECT_FALSE(produced->outcome->status.ok());
  EXPECT_THAT(cluster.broker(1).failed_directories, ElementsAre("/data"));
  EXPECT_EQ(cluster.replicas(1).stats().offline_partitions, 1);
  const auto later = cluster.Produce(1, id, "c");
  cluster.Run();
  EXPECT_EQ(ErrorFor(later->outcome->status), KafkaError::kKafkaStorageError);
}

TEST(ReplicationTest, AFullDiskRefusesProduceAndRecovers) {
  ReplicaCluster cluster(1);
  const TopicPartition id = cluster.MakeTopic("t", {1});
  cluster.Produce(1, id, "a");
  cluster.Run();
  bool full = true;
  cluster.broker(1).files.set_hook([&full](MemoryFileSystem::Op op, const std::string& path) {
    const bool log = path.find(".log") != std::string::npos;
    return full && log && op == MemoryFileSystem::Op::kWrite
               ? absl::ResourceExhaustedError("no space")
               : absl::OkStatus();
  });
  const auto refused = cluster.Produce(1, id, "b");
  cluster.Run();
  EXPECT_EQ(ErrorFor(refused->outcome->status), KafkaError::kKafkaStorageError);
  EXPECT_THAT(cluster.broker(1).failed_directories, IsEmpty());
  full = false;
  const auto accepted = cluster.Produce(1, id, "c");
  cluster.Run();
  EXPECT_TRUE(accepted->outcome->status.ok()) << accepted->outcome->status;
  EXPECT_THAT(cluster.Values(1, id), ElementsAre("a", "c"));
}

// Else it would lead a partition that nobody can write to.
TEST(ReplicationTest, ADirectoryThatMayNotBeWrittenToHasFailed) {
  ReplicaCluster cluster(2);
  cluster.broker(1).files.set_hook([](MemoryFileSystem::Op, const std::string& path) {
    return path.find("t-0") != std::string::npos ? absl::PermissionDeniedError(path)
                                                 : absl::OkStatus();
  });
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.Produce(1, id, "a");
  cluster.Run();
  EXPECT_THAT(cluster.broker(1).failed_directories, ElementsAre("/data"));
}

// Of a broker; files can still be made, as there are inodes.
void SetFull(ReplicaCluster* cluster, int broker, bool full) {
  cluster->broker(broker).files.set_hook([full](MemoryFileSystem::Op op, const std::string& path) {
    const bool grows =
        op == MemoryFileSystem::Op::kWrite || op == MemoryFileSystem::Op::kPreallocate;
    return full && grows && path.ends_with(".log") ? absl::ResourceExhaustedError("no space")
                                                   : absl::OkStatus();
  });
}

TEST(ReplicationTest, ALeaderWithoutSpaceHandsOver) {  // H7
  ReplicaCluster cluster(3);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
  cluster.Produce(1, id, "a");
  cluster.Run();
  SetFull(&cluster, 1, true);
  const auto refused = cluster.Produce(1, id, "b");
  cluster.Run();
  EXPECT_EQ(ErrorFor(refused->outcome->status), KafkaError::kKafkaStorageError);
  EXPECT_EQ(cluster.image().FindPartition(id)->leader, NodeId(2));
  // Nobody waits for it, and it does not come back, with the log idle or not.
  for (const char* value : {"c", "d", "e"}) {
    const auto accepted = cluster.Produce(2, id, value);
    cluster.Run(std::chrono::milliseconds(10));
    ASSERT_TRUE(accepted->outcome.has_value());
    EXPECT_TRUE(accepted->outcome->status.ok()) << accepted->outcome->status;
    cluster.Run(std::chrono::seconds(3));
    EXPECT_EQ(cluster.image().FindPartition(id)->isr.size(), 2);
  }
  SetFull(&cluster, 1, false);
  cluster.Run(std::chrono::seconds(2));
  EXPECT_EQ(cluster.image().FindPartition(id)->isr.size(), 3);
  EXPECT_THAT(cluster.Values(1, id), ElementsAre("a", "c", "d", "e"));
}

TEST(ReplicationTest, AFollowerWithoutSpaceHoldsUpNobody) {  // H7
  ReplicaCluster cluster(3);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
  cluster.Run();
  SetFull(&cluster, 3, true);
  const auto first = cluster.Produce(1, id, "a");
  cluster.Run();
  ASSERT_TRUE(first->outcome.has_value());
  EXPECT_TRUE(first->outcome->status.ok()) << first->outcome->status;
  EXPECT_EQ(cluster.image().FindPartition(id)->leader, NodeId(1));
  // With another one full, too few would be left.
  SetFull(&cluster, 2, true);
  const auto second = cluster.Produce(1, id, "b");
  cluster.Run(std::chrono::seconds(3));
  EXPECT_FALSE(second->outcome.has_value());
  EXPECT_EQ(cluster.image().FindPartition(id)->isr.size(), 2);
  SetFull(&cluster, 2, false);
  cluster.Run(std::chrono::seconds(2));
  ASSERT_TRUE(second->outcome.has_value());
  EXPECT_TRUE(second->outcome->status.ok()) << second->outcome->status;
}

// What a deposed leader has beyond the new one's log goes before anything is taken as held.
TEST(ReplicationTest, AReplicaWithoutSpaceIsFirstComparedWithItsLeader) {  // H7
  ReplicaCluster cluster(3);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
  cluster.Produce(1, id, "a");
  cluster.Run();
  for (int other : {2, 3}) cluster.Crash(other);
  cluster.Produce(1, id, "lost");
  cluster.Run();
  SetFull(&cluster, 1, true);
  cluster.Produce(1, id, "refused");
  cluster.Run();
  EXPECT_EQ(cluster.image().FindPartition(id)->leader, NodeId(2));
  for (int other : {2, 3}) cluster.Restart(other);
  cluster.Run(std::chrono::seconds(3));
  EXPECT_THAT(cluster.Values(1, id), ElementsAre("a"));
}

// Else it could never make space by itself.
TEST(ReplicationTest, AReplicaWithoutSpaceDeletesWhatItsLeaderHasDeleted) {  // H7
  ReplicaCluster cluster(3);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
  for (const char* value : {"a", "b", "c"}) cluster.Produce(1, id, value);
  cluster.Run();
  SetFull(&cluster, 3, true);
  cluster.Produce(1, id, "d");
  cluster.Run();
  EXPECT_EQ(cluster.image().FindPartition(id)->isr.size(), 2);
  cluster.replicas(1).Trim({{id, Offset(2), std::chrono::seconds(1)}}, [](const auto&) {});
  cluster.Run(std::chrono::seconds(2));
  EXPECT_EQ(cluster.Positions(3, id).log_start_offset, Offset(2));
}

// That those records are committed it may not have heard before.
TEST(ReplicationTest, WhatALeaderHasDeletedWasCommitted) {  // H7
  ReplicaCluster cluster(3);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
  cluster.Run();
  cluster.Crash(2);
  for (const char* value : {"a", "b", "c"}) cluster.Produce(1, id, value);
  cluster.Run();
  SetFull(&cluster, 3, true);
  cluster.Produce(1, id, "d");
  cluster.Run();
  cluster.Restart(2);
  cluster.Run(std::chrono::seconds(1));
  ASSERT_EQ(cluster.Positions(1, id).high_watermark, Offset(4));
  ASSERT_EQ(cluster.Positions(3, id).high_watermark, Offset(0));
  cluster.replicas(1).Trim({{id, Offset(2), std::chrono::seconds(1)}}, [](const auto&) {});
  cluster.Run(std::chrono::seconds(2));
  EXPECT_EQ(cluster.Positions(3, id).log_start_offset, Offset(2));
  EXPECT_EQ(cluster.Positions(3, id).high_watermark, Offset(2));
}

TEST(ReplicationTest, G4AFlushThatLacksSpaceIsRepeatedUntilThereIsSome) {
  ReplicaCluster cluster(1);
  const TopicPartition id = cluster.MakeTopic("t", {1});
  cluster.Run();
  bool full = true;
  cluster.broker(1).files.set_hook([&full](MemoryFileSystem::Op, const std::string& path) {
    return full && path.ends_with(".tmp") ? absl::ResourceExhaustedError("no space")
                                          : absl::OkStatus();
  });
  const auto produced = cluster.Produce(1, id, "a");
  cluster.Run();
  EXPECT_FALSE(produced->outcome.has_value());
  EXPECT_EQ(cluster.replicas(1).stats().offline_partitions, 0);
  full = false;
  cluster.Run(std::chrono::milliseconds(300));
  ASSERT_TRUE(produced->outcome.has_value());
  EXPECT_TRUE(produced->outcome->status.ok()) << produced->outcome->status;
  EXPECT_THAT(cluster.Values(1, id), ElementsAre("a"));
}

TEST(ReplicationTest, AnIdleClusterSendsFewFrames) {
  ReplicaCluster cluster(3);
  cluster.MakeTopic("t", {1, 2, 3});
  cluster.Run(std::chrono::seconds(1));
  const int64_t before = cluster.hub().frames_sent;
  cluster.Run(std::chrono::seconds(10));
  // Two followers, a request and an answer each half second.
  EXPECT_LE(cluster.hub().frames_sent - before, 2 * 2 * 21);
}

TEST(ReplicationTest, APartitionThatJoinsAWaitingFetcherIsFetchedAtOnce) {
  ReplicaCluster cluster(2);
  cluster.MakeTopic("first", {1, 2});
  cluster.Run(std::chrono::seconds(1));
  const TopicPartition id = cluster.MakeTopic("second", {1, 2});
  const auto produced = cluster.Produce(1, id, "a");
  cluster.Run(std::chrono::milliseconds(20));
  EXPECT_TRUE(produced->outcome.has_value());
}

TEST(ReplicationTest, ADeposedLeaderFailsWhatWaits) {
  ReplicaCluster cluster(2);
  const TopicPartition id = cluster.MakeTopic("t", {1, 2});
  cluster.broker(2).pool->hold = true;
  const auto produced = cluster.Produce(1, id, "a");
  cluster.Run();
  cluster.Commit({IsrRecord(id.topic_id, 0, {1, 2}, 2)});
  cluster.Run();
  ASSERT_TRUE(produced->outcome.has_value());
  EXPECT_EQ(ErrorFor(produced->outcome->status), KafkaError::kNotLeaderOrFollower);
  EXPECT_EQ(produced->outcome->current_leader.leader, NodeId(2));
  EXPECT_EQ(produced->outcome->current_leader.epoch, LeaderEpoch(1));
}

}  // namespace
}  // namespace quorate::testing
