#include "controller/log_election.h"

#include "controller/level_gate.h"
#include "controller/testing/controller_harness.h"
#include "gtest/gtest.h"
#include "metadata/levels.h"
#include "metadata/metadata_image.h"
#include "metadata/partition_health.h"
#include "metadata/testing/records.h"
#include "proto/quorate/controller.pb.h"
#include "proto/quorate/log_reports.pb.h"

namespace quorate {
namespace {

using testing::Replicas;
using testing::TestUuid;

constexpr int kLeaderEpoch = 7;
// In place of the end offset of a log that is not open.
constexpr int kDiskFault = -1;
constexpr int kAwaitsReplay = -2;

// Partition t/0 on the brokers 1, 2 and 3, whose epochs are their numbers, awaits its logs.
class LogElectionTest : public ::testing::Test {
 protected:
  LogElectionTest() {
    pb::MetadataRecord record;
    record.ParseFromString(testing::PartitionRecord(TestUuid(1), 0, {1, 2, 3}));
    record.mutable_partition()->clear_isr();
    record.mutable_partition()->set_leader(-1);
    record.mutable_partition()->set_leader_epoch(kLeaderEpoch);
    record.mutable_partition()->set_leader_recovering(true);
    Add({testing::TopicRecord("t", TestUuid(1)), testing::RegisterRecord(1, 1),
         testing::RegisterRecord(2, 2), testing::RegisterRecord(3, 3), record.SerializeAsString()});
  }
  void Add(const std::vector<std::string>& records) {
    for (const std::string& bytes : records) {
      pb::MetadataRecord record;
      record.ParseFromString(bytes);
      changes.Add(record);
    }
  }
  void Tell(int broker, int last_epoch, int64_t end, int leader_epoch = kLeaderEpoch) {
    pb::TellLogsRequest request;
    request.mutable_caller()->set_broker_id(broker);
    request.mutable_caller()->set_broker_epoch(
        changes.image().FindBroker(NodeId(broker))->epoch.value());
    auto* const log = end < 0 ? request.add_unreadable() : request.add_partitions();
    log->set_topic_id(TestUuid(1).ToBytes());
    log->set_leader_epoch(leader_epoch);
    log->set_last_epoch(last_epoch);
    log->set_end_offset(end);
    log->set_has_intact_directory(end == kAwaitsReplay);
    log->set_has_unflushed_tail(broker == cannot_flush);
    election.OnLogs(request, &changes);
  }
  void AllowUnclean() {
    Add({testing::TopicConfigRecord("t", "unclean.leader.election.enable", "true")});
  }
  PartitionState State() const { return *changes.image().FindPartition(id); }

  int cannot_flush = 0;  // a broker
  const TopicPartition id{TestUuid(1), PartitionIndex(0)};
  const ControllerConfig config = testing::ControllerHarness::Config();
  const PartitionLookup lookup{};
  const ReplicationControl replication{&config, &lookup};
  LogElection election{&replication};
  ChangeSet changes{MetadataImage(), LogIndex(0)};
};

TEST_F(LogElectionTest, TheHighestEpochLeadsOnceAllHaveTold) {
  Tell(1, 4, 900);
  Tell(2, 5, 100);
  EXPECT_TRUE(AwaitsLogs(State()));
  Tell(3, 5, 101);
  EXPECT_EQ(State().leader, NodeId(3));
  EXPECT_EQ(State().isr, Replicas({3}));
  EXPECT_FALSE(State().leader_recovering);
}

TEST_F(LogElectionTest, OfEqualLogsThePreferredOneLeads) {
  for (const int broker : {3, 1, 2}) Tell(broker, 5, 100);
  EXPECT_EQ(State().leader, NodeId(1));
}

TEST_F(LogElectionTest, AnEqualLogIsInSyncAtOnceOnlyIfItIsFlushed) {
  pb::MetadataRecord record;
  auto* const partition = record.mutable_partition_change();
  partition->set_topic_id(TestUuid(1).ToBytes());
  partition->set_leader_recovering(false);
  for (const int broker : {1, 2, 3}) partition->mutable_recovery()->add_unverified(broker);
  changes.Add(record);
  cannot_flush = 2;
  for (const int broker : {2, 3, 1}) Tell(broker, 5, 100);
  EXPECT_EQ(State().isr, Replicas({1, 3}));
}

TEST_F(LogElectionTest, WhatAnEarlierProcessOrAnEarlierLeaderToldDoesNotCount) {
  Tell(1, 5, 100);
  Add({testing::RegisterRecord(1, changes.next_index().value())});
  Tell(2, 5, 50);
  Tell(3, 5, 50, kLeaderEpoch - 1);
  Tell(1, -1, 0);
  EXPECT_TRUE(AwaitsLogs(State()));
  Tell(3, 5, 60);
  EXPECT_EQ(State().leader, NodeId(3));
}

TEST_F(LogElectionTest, AReplicaThatCannotReadItsLogCountsAsMissing) {
  Tell(1, -1, -1);
  Tell(2, -1, 0);
  Tell(3, -1, 0);
  EXPECT_TRUE(AwaitsLogs(State()));
  AllowUnclean();
  Tell(1, -1, -1);
  EXPECT_EQ(State().leader, NodeId(2));
}

// Brokers 1 and 2 are candidates that have crashed, and the log directory of broker 1 has failed.
class FailedDirectoryElectionTest : public LogElectionTest {
 protected:
  FailedDirectoryElectionTest() {
    const std::string directory = TestUuid(9).ToBytes();
    pb::MetadataRecord record;
    auto* const partition = record.mutable_partition_change();
    partition->set_topic_id(TestUuid(1).ToBytes());
    partition->set_leader_recovering(false);
    for (const std::string& one : {directory, Uuid().ToBytes(), Uuid().ToBytes()})
      partition->mutable_directories()->add_values(one);
    for (const int broker : {1, 2}) partition->mutable_recovery()->add_unverified(broker);
    changes.Add(record);
    record.mutable_broker_change()->set_broker_id(1);
    record.mutable_broker_change()->set_broker_epoch(1);
    record.mutable_broker_change()->mutable_failed_directories()->add_values(directory);
    changes.Add(record);
    Tell(2, 5, 100);
    Tell(3, 5, 90);
  }
};

TEST_F(FailedDirectoryElectionTest, ADiskFaultGivesTheCandidateUp) {
  EXPECT_EQ(State().leader, kNoNode);
  Tell(1, -1, kDiskFault);
  EXPECT_EQ(State().leader, NodeId(2));
  EXPECT_GT(State().recovery.unclean_epoch, LeaderEpoch(0));
}

TEST_F(FailedDirectoryElectionTest, ACandidateThatOnlyLacksSpaceIsWaitedFor) {
  Tell(1, -1, kAwaitsReplay);
  EXPECT_EQ(State().leader, kNoNode);
  AllowUnclean();
  Tell(1, -1, kAwaitsReplay);
  EXPECT_EQ(State().leader, NodeId(2));
}

TEST_F(LogElectionTest, AnOperatorCanAllowOneUncleanElection) {
  Add({testing::FenceRecord(3, 3, true)});
  pb::ElectLeadersRequest request;
  request.set_unclean(true);
  request.add_topics()->set_name("t");
  request.mutable_topics(0)->add_partitions(0);
  pb::ElectLeadersResponse response;
  replication.ElectAsAsked(request, &changes, &response);
  EXPECT_EQ(response.topics(0).partitions(0).error(), 0);
  election.AllowUnclean(response, changes.image());
  Tell(1, 5, 100);
  Tell(2, 5, 101);
  EXPECT_EQ(State().leader, NodeId(2));
}

TEST_F(LogElectionTest, AmongEqualLogsAReplicaThatIsBeingAddedComesLast) {
  pb::MetadataRecord record;
  record.mutable_partition_change()->set_topic_id(TestUuid(1).ToBytes());
  record.mutable_partition_change()->mutable_move()->add_adding(1);
  changes.Add(record);
  for (const int broker : {1, 2, 3}) Tell(broker, 5, 100);
  EXPECT_EQ(State().leader, NodeId(2));
}

TEST_F(LogElectionTest, AMissingReplicaIsWaitedForUntilAPersonGivesItUp) {
  Add({testing::FenceRecord(3, 3, true)});
  Tell(1, 5, 100);
  Tell(2, 5, 101);
  EXPECT_TRUE(AwaitsLogs(State()));
  AllowUnclean();
  replication.Update(id, State(), {.isr = {}, .lost = {}}, &changes);
  EXPECT_TRUE(AwaitsLogs(State())) << "not just anyone leads";
  Tell(1, 5, 100);
  EXPECT_EQ(State().leader, NodeId(2));
  EXPECT_TRUE(State().leader_recovering);
}

TEST_F(LogElectionTest, AnOldBrokerCannotRegisterUntilItsDivergedReplicaIsInSync) {
  const auto admits = [this](int broker, int32_t level) {
    return CheckSavesDiverged(NodeId(broker), level, changes.image()).ok();
  };
  Add({testing::FenceRecord(3, 3, true)});
  AllowUnclean();
  Tell(1, 5, 100);
  Tell(2, 5, 101);
  EXPECT_EQ(State().recovery.diverged, Replicas({1, 3}));
  EXPECT_TRUE(admits(2, kDisksLevel));
  EXPECT_TRUE(admits(3, kQuarantineLevel));
  EXPECT_FALSE(admits(3, kDisksLevel));
  replication.Update(id, State(), {.isr = Replicas({1, 2}), .lost = {}, .recovered = true},
                     &changes);
  EXPECT_TRUE(admits(1, kDisksLevel));
  const PartitionChange::Target without_3{Replicas({1, 2}), {}, 0};
  replication.Update(id, State(), {.isr = State().isr, .lost = {}, .target = without_3}, &changes);
  ASSERT_EQ(State().replicas, Replicas({1, 2}));
  EXPECT_FALSE(admits(3, kDisksLevel));
}

TEST_F(LogElectionTest, ALogOnAWrongDiskLeadsOnlyByAnUncleanElection) {
  const ReplicaExclusion wrong{NodeId(1), ReplicaExclusion::Reason::kWrongDisk, TestUuid(9)};
  replication.Update(id, State(), {.isr = {}, .lost = {}, .excluded = {wrong}}, &changes);
  for (const int broker : {1, 2, 3}) Tell(broker, 5, 100 - broker);
  EXPECT_TRUE(AwaitsLogs(State()));
  AllowUnclean();
  Tell(1, 5, 99);
  EXPECT_EQ(State().leader, NodeId(1));
}

TEST_F(LogElectionTest, AfterARescueTheRightDiskEndsTheWaitButIsNotElectedUnseen) {
  PartitionState rescued = State();
  rescued.leader_epoch = LeaderEpoch(kEpochsSkippedByRescue);
  rescued.recovery.exclusions = {{NodeId(1), ReplicaExclusion::Reason::kWrongDisk, TestUuid(9)}};
  const PartitionState next = Next(rescued, {.isr = {}, .lost = {}, .reinstated = Replicas({1})},
                                   {}, [](NodeId) { return true; });
  EXPECT_TRUE(AwaitsLogs(next));
  EXPECT_TRUE(next.recovery.exclusions.empty());
}

}  // namespace
}  // namespace quorate
