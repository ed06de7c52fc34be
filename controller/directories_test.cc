// In which log directory each replica is, and what becomes of it when disks come and go.
#include <array>
#include <set>

#include "controller/testing/controller_harness.h"
#include "gtest/gtest.h"
#include "metadata/deleted_topics.h"
#include "metadata/disks.h"
#include "metadata/kinds.h"
#include "metadata/testing/records.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::Code;
using kafka::KafkaError;
using testing::ControllerHarness;
using testing::Replicas;
using testing::TestUuid;

Uuid Disk(int n) { return TestUuid(20000 + n); }
Uuid Process(int incarnation) { return TestUuid(10000 + incarnation); }

struct DiskState {
  int disk;
  int noted_by;  // an incarnation; 0: no note
  bool clean = true;
};

class DirectoriesTest : public ::testing::Test {
 protected:
  DirectoriesTest() {
    h.quorum.Lead();
    h.SetLevels({1, 2}, MetadataLevel());
  }

  void Start(int id, int incarnation, const std::vector<DiskState>& disks) {
    pb::RegisterBrokerRequest request = h.Registration(id, incarnation);
    request.clear_log_directory_ids();
    for (const DiskState& disk : disks) {
      request.add_log_directory_ids(Disk(disk.disk).ToBytes());
      auto* const state = request.add_directory_states();
      if (disk.noted_by != 0) state->set_noted_by(Process(disk.noted_by).ToBytes());
      state->set_clean(disk.clean);
    }
    const auto response = h.Do<pb::RegisterBrokerResponse>("RegisterBroker", request);
    ASSERT_EQ(response.header().error(), 0) << response.header().error_message();
    h.OpenSession(id);
    pb::HeartbeatRequest beat;
    *beat.mutable_caller() = h.Caller(id);
    beat.set_applied_index(h.controller->committed().index().value());
    beat.set_needed_metadata_level(MetadataLevel());
    h.Do<pb::HeartbeatResponse>("Heartbeat", beat);
    beat.set_noted(true);
    h.Do<pb::HeartbeatResponse>("Heartbeat", beat);
  }
  int Propose(int id, const std::string& topic, int partition, int disk, bool begins_anew) {
    pb::AlterPartitionRequest request = h.Proposal(topic, partition, {});
    *request.mutable_caller() = h.Caller(id);
    request.mutable_partitions(0)->set_directory(Disk(disk).ToBytes());
    request.mutable_partitions(0)->set_begins_anew(begins_anew);
    return h.Do<pb::AlterPartitionResponse>("AlterPartition", request).partitions(0).error();
  }
  void Fail(int id, const Uuid& directory) {
    pb::HeartbeatRequest beat;
    *beat.mutable_caller() = h.Caller(id);
    beat.set_applied_index(h.controller->committed().index().value());
    beat.add_failed_directories()->set_id(directory.ToBytes());
    beat.mutable_failed_directories(0)->set_why("/d: Input/output error");
    h.Do<pb::HeartbeatResponse>("Heartbeat", beat);
  }
  void Stall(int id, const Uuid& directory, int64_t ms) {
    pb::RenewLeaseRequest request;
    *request.mutable_caller() = h.Caller(id);
    pb::BrokerStall& stall = *request.mutable_stall();
    stall.set_io_ms(ms);
    stall.set_essential_io_ms(0);
    stall.add_directories()->set_id(directory.ToBytes());
    stall.mutable_directories(0)->set_io_ms(ms);
    h.Do<pb::RenewLeaseResponse>("RenewLease", request);
  }
  // Broker 1 tells of its disks 1 and 2, of 100 GiB each. Returns whether that was noted.
  bool Tell(std::array<int64_t, 2> usable_gib, std::set<int> cordoned = {}) {
    pb::HeartbeatRequest beat;
    *beat.mutable_caller() = h.Caller(1);
    const LogIndex before = h.controller->committed().index();
    beat.set_applied_index(before.value());
    for (const int n : {1, 2}) {
      auto* const disk = beat.mutable_disks()->add_disks();
      disk->set_id(Disk(n).ToBytes());
      disk->set_total_bytes(int64_t{100} << 30);
      disk->set_usable_bytes(usable_gib.at(static_cast<size_t>(n - 1)) << 30);
      disk->set_nearly_full(disk->usable_bytes() < disk->total_bytes() / 10);
      disk->set_cordoned(cordoned.contains(n));
    }
    h.Do<pb::HeartbeatResponse>("Heartbeat", beat);
    return h.controller->committed().index() > before;
  }
  // Of a new topic's partitions.
  int CountOnFirstDisk(const std::string& topic, int partitions) {
    h.CreateTopic(topic, partitions, 1);
    int count = 0;
    for (int p = 0; p < partitions; ++p) count += DirectoryOf(topic, p, 1) == Disk(1) ? 1 : 0;
    return count;
  }
  Uuid DirectoryOf(const std::string& topic, int partition, int broker) {
    return h.Partition(topic, partition).DirectoryOf(NodeId(broker));
  }
  // A topic of one replica on broker 1, which has disks 1 and 2; returns the partitions of each.
  std::map<int, std::vector<int>> SpreadTopic() {
    Start(1, 1, {{1, 0}, {2, 0}});
    h.CreateTopic("a", 4, 1);
    std::map<int, std::vector<int>> on;
    for (int p = 0; p < 4; ++p) on[DirectoryOf("a", p, 1) == Disk(1) ? 1 : 2].push_back(p);
    return on;
  }

  static ControllerConfig Config() {
    ControllerConfig config = ControllerHarness::Config();
    config.deleted_topic_retention_ms = 3'600'000;
    return config;
  }

  ControllerHarness h{Config()};
};

TEST_F(DirectoriesTest, NewReplicasGoToTheDirectoryThatHasTheFewest) {
  const auto on = SpreadTopic();
  EXPECT_EQ(on.at(1).size(), 2u);
  EXPECT_EQ(on.at(2).size(), 2u);
}

TEST_F(DirectoriesTest, AnAbsentDirectoryCostsItsOwnReplicasOnlyWhileItIsAway) {
  const auto on = SpreadTopic();
  h.Kill(1);
  Start(1, 2, {{1, 1}});
  for (const int p : on.at(1)) EXPECT_EQ(h.Partition("a", p).leader, NodeId(1)) << p;
  for (const int p : on.at(2)) {
    EXPECT_EQ(h.Partition("a", p).leader, kNoNode) << p;
    EXPECT_EQ(h.Partition("a", p).elr, Replicas({1})) << p;
  }
  h.Kill(1);
  Start(1, 3, {{2, 1}, {1, 2}});
  for (int p = 0; p < 4; ++p) EXPECT_EQ(h.Partition("a", p).leader, NodeId(1)) << p;
}

TEST_F(DirectoriesTest, ADirectoryThatFailsCostsItsOwnReplicasUntilItsBrokerStartsAgain) {
  const auto on = SpreadTopic();
  Fail(1, Disk(2));
  EXPECT_NE(h.LastCause().reason.find("/d: Input/output error"), std::string::npos);
  for (const int p : on.at(1)) EXPECT_EQ(h.Partition("a", p).leader, NodeId(1)) << p;
  for (const int p : on.at(2)) {
    EXPECT_EQ(h.Partition("a", p).leader, kNoNode) << p;
    EXPECT_EQ(h.Partition("a", p).elr, Replicas({1})) << p;
  }
  h.CreateTopic("b", 2, 1, {{"unclean.leader.election.enable", "true"}});
  for (const int p : {0, 1}) EXPECT_EQ(DirectoryOf("b", p, 1), Disk(1));
  h.Kill(1);
  Start(1, 2, {{1, 1}, {2, 1, /*clean=*/false}});
  for (int p = 0; p < 4; ++p) EXPECT_EQ(h.Partition("a", p).leader, NodeId(1)) << p;
}

TEST_F(DirectoriesTest, AReplicaInAFailedDirectoryJoinsNoIsr) {
  Start(1, 1, {{1, 0}, {2, 0}});
  Start(2, 2, {{3, 0}});
  h.CreateTopic("a", 1, 2);
  Fail(1, DirectoryOf("a", 0, 1));
  EXPECT_EQ(h.Partition("a", 0).isr, Replicas({2}));
  EXPECT_EQ(h.AlterIsr("a", 0, {1, 2}), Code(KafkaError::kIneligibleReplica));
}

TEST_F(DirectoriesTest, AnUncleanElectionDoesNotGiveUpADirectoryThatHasOnlyFailed) {
  Start(1, 1, {{1, 0}, {2, 0}});
  h.CreateTopic("a", 1, 1, {{"unclean.leader.election.enable", "true"}});
  const Uuid directory = DirectoryOf("a", 0, 1);
  Fail(1, directory);
  EXPECT_EQ(h.Partition("a", 0).leader, kNoNode);
  EXPECT_EQ(DirectoryOf("a", 0, 1), directory);
}

TEST_F(DirectoriesTest, AnOldCopyOfADirectoryIsNotCountedOn) {
  SpreadTopic();
  h.Kill(1);
  Start(1, 2, {{1, 1}, {2, 1}});
  h.Kill(1);
  Start(1, 3, {{1, 1}, {2, 2}});  // disk 1 is as process 1 left it, and process 2 has served since
  for (int p = 0; p < 4; ++p) {
    const bool old = DirectoryOf("a", p, 1) == Disk(1);
    EXPECT_EQ(h.Partition("a", p).leader, old ? kNoNode : NodeId(1)) << p;
    EXPECT_EQ(h.Partition("a", p).elr, Replicas({})) << p;
  }
}

// A call of process 2, which died before 3 started, comes after 3 has died, too.
TEST_F(DirectoriesTest, ARegistrationThatComesLateMakesNoOldCopy) {
  Start(1, 1, {{1, 0}});
  h.CreateTopic("a", 1, 1);
  h.Kill(1);
  pb::RegisterBrokerRequest late = h.Registration(1, 2);
  late.add_directory_states()->set_noted_by(Process(1).ToBytes());
  late.set_applied_index(h.controller->committed().index().value());
  Start(1, 3, {{1, 1}});
  h.Kill(1);
  EXPECT_EQ(h.Do<pb::RegisterBrokerResponse>("RegisterBroker", late).header().error(),
            Code(kafka::KafkaError::kStaleBrokerEpoch));
  Start(1, 4, {{1, 3}});
  EXPECT_EQ(h.Partition("a", 0).leader, NodeId(1));
}

TEST_F(DirectoriesTest, ANoteThatTheControllerHasNotHeardOfMakesNoOldCopy) {
  Start(1, 1, {{1, 0}});
  h.CreateTopic("a", 1, 1);
  h.Kill(1);
  // Process 2 registers and dies before it tells of its notes; it may have left one or not.
  for (const int noted_by : {1, 2}) {
    pb::RegisterBrokerRequest request = h.Registration(1, 2);
    request.add_directory_states()->set_noted_by(Process(1).ToBytes());
    EXPECT_EQ(h.Do<pb::RegisterBrokerResponse>("RegisterBroker", request).header().error(), 0);
    h.loop.Advance(std::chrono::minutes(1));
    h.quorum.CommitAll();
    Start(1, 3, {{1, noted_by}});
    EXPECT_EQ(h.Partition("a", 0).leader, NodeId(1)) << noted_by;
    h.Kill(1);
    Start(1, 1, {{1, 3}});
    h.Kill(1);
  }
}

TEST_F(DirectoriesTest, EachDirectoryProvesItsOwnCleanStop) {
  Start(1, 1, {{1, 0}, {2, 0}});
  Start(2, 2, {{3, 0}});
  h.CreateTopic("a", 4, 2, {{"min.insync.replicas", "2"}});
  h.Kill(1);
  Start(1, 3, {{1, 1, true}, {2, 1, false}});
  for (int p = 0; p < 4; ++p) {
    const bool clean = DirectoryOf("a", p, 1) == Disk(1);
    EXPECT_EQ(h.Partition("a", p).elr, clean ? Replicas({1}) : Replicas({})) << p;
  }
}

TEST_F(DirectoriesTest, AReplicaBeginsAnewElsewhereOnlyWhileAnotherOneLeads) {
  Start(1, 1, {{1, 0}, {2, 0}});
  Start(2, 2, {{3, 0}});
  h.CreateTopic("a", 2, 2, {{"min.insync.replicas", "2"}});
  const int p = DirectoryOf("a", 0, 1) == Disk(2) ? 0 : 1;
  h.Kill(1);
  Start(1, 3, {{1, 1}});
  EXPECT_EQ(h.Partition("a", p).leader, NodeId(2));
  EXPECT_EQ(h.Partition("a", p).elr, Replicas({1}));
  h.Kill(2);
  EXPECT_EQ(h.Partition("a", p).leader, kNoNode);  // its only eligible replica has no disk
  EXPECT_EQ(Propose(1, "a", p, 1, true), Code(KafkaError::kEligibleLeadersNotAvailable));
  Start(2, 4, {{3, 2}});
  EXPECT_EQ(h.Partition("a", p).leader, NodeId(2));
  EXPECT_EQ(Propose(1, "a", p, 1, true), 0);
  EXPECT_EQ(DirectoryOf("a", p, 1), Disk(1));
  EXPECT_EQ(h.Partition("a", p).elr, Replicas({}));
}

TEST_F(DirectoriesTest, AReplicaThatSomebodyMovedKeepsItsPlace) {
  const auto on = SpreadTopic();
  const int p = on.at(2).front();
  EXPECT_EQ(Propose(1, "a", p, 1, false), 0);
  EXPECT_EQ(DirectoryOf("a", p, 1), Disk(1));
  EXPECT_EQ(h.Partition("a", p).isr, Replicas({1}));
  EXPECT_EQ(Propose(1, "a", p, 9, false), Code(KafkaError::kInvalidRequest));
}

TEST_F(DirectoriesTest, AnUncleanElectionGoesOnWithoutADirectoryThatIsGone) {
  const auto on = SpreadTopic();
  const int p = on.at(2).front();
  h.Kill(1);
  Start(1, 2, {{1, 1}});
  ASSERT_EQ(h.Partition("a", p).leader, kNoNode);
  pb::AlterConfigsRequest request;
  *request.mutable_caller() = h.Caller(1);
  auto* const topic = request.add_resources();
  topic->set_type(pb::ConfigRecord::TOPIC);
  topic->set_name("a");
  topic->add_entries()->set_name("unclean.leader.election.enable");
  topic->mutable_entries(0)->set_value("true");
  EXPECT_EQ(h.Do<pb::AlterConfigsResponse>("AlterConfigs", request).resources(0).error(), 0);
  EXPECT_EQ(h.Partition("a", p).leader, NodeId(1));
  EXPECT_TRUE(DirectoryOf("a", p, 1).is_zero());  // where the broker likes
}

TEST_F(DirectoriesTest, ADeletedTopicComesBackWhereItsDisksAre) {
  const auto on = SpreadTopic();
  const int p = on.at(2).front();
  pb::DeleteTopicsRequest gone;
  *gone.mutable_caller() = h.Caller(1);
  gone.add_topics()->set_name("a");
  EXPECT_EQ(h.Do<pb::DeleteTopicsResponse>("DeleteTopics", gone).topics(0).error(), 0);
  h.Kill(1);
  Start(1, 2, {{1, 1}});
  pb::RestoreTopicsRequest back;
  *back.mutable_caller() = h.Caller(1);
  back.add_topics()->set_name("a");
  const auto response = h.Do<pb::RestoreTopicsResponse>("RestoreTopics", back);
  EXPECT_EQ(response.topics(0).error(), 0) << response.topics(0).error_message();
  EXPECT_EQ(h.Partition("a", p).leader, kNoNode);
  EXPECT_EQ(h.Partition("a", on.at(1).front()).leader, NodeId(1));
  h.Kill(1);
  Start(1, 3, {{1, 2}, {2, 1}});
  EXPECT_EQ(h.Partition("a", p).leader, NodeId(1));
}

TEST_F(DirectoriesTest, NewReplicasGoWhereTheSpaceIsAndNeverToAFullOrCordonedDisk) {
  Start(1, 1, {{1, 0}, {2, 0}});
  Tell({20, 30});
  EXPECT_EQ(CountOnFirstDisk("a", 14), 2);
  Tell({9, 11});
  EXPECT_EQ(CountOnFirstDisk("b", 20), 0);
  Tell({9, 90}, {2});
  EXPECT_EQ(CountOnFirstDisk("c", 4), 4);
  Tell({90, 90}, {1, 2});
  EXPECT_TRUE(IsCordoned(h.controller->committed(), NodeId(1)));
  EXPECT_EQ(h.CreateTopic("d", 1, 1).error(), Code(KafkaError::kInvalidReplicationFactor));
}

TEST_F(DirectoriesTest, OnlyNewsOfDisksComeIntoTheLog) {
  Start(1, 1, {{1, 0}, {2, 0}});
  EXPECT_TRUE(Tell({50, 12}));
  EXPECT_FALSE(Tell({47, 11}));
  EXPECT_TRUE(Tell({47, 9}));
  EXPECT_NE(h.LastCause().reason.find("is nearly full"), std::string::npos);
  EXPECT_FALSE(Tell({47, 10})) << "it stays at the line";
  EXPECT_TRUE(Tell({40, 10}));
  EXPECT_TRUE(Tell({40, 10}, {1}));
}

TEST_F(DirectoriesTest, ALeaderThatChangesItsDiskGetsANewEpochAndAFollowerCausesNone) {
  Start(1, 1, {{1, 0}, {2, 0}});
  Start(2, 2, {{3, 0}});
  h.CreateTopic("a", 2, 2);
  for (const int p : {0, 1}) {
    const PartitionState old = h.Partition("a", p);
    EXPECT_EQ(Propose(1, "a", p, DirectoryOf("a", p, 1) == Disk(1) ? 2 : 1, false), 0);
    EXPECT_EQ(h.Partition("a", p).leader_epoch,
              old.leader_epoch + (old.leader == NodeId(1) ? 1 : 0));
    EXPECT_EQ(h.Partition("a", p).leader, old.leader);
  }
}

TEST_F(DirectoriesTest, TheRightDiskLeadsAgainAfterWrongOnes) {
  Start(1, 1, {{1, 0}});
  h.CreateTopic("a", 1, 1);
  for (const auto& [process, noted_by] : {std::pair(2, 0), {3, 2}, {4, 0}}) {
    h.Kill(1);
    Start(1, process, {{1, noted_by}});
    EXPECT_EQ(h.Partition("a", 0).leader, kNoNode) << process;
  }
  Start(2, 20, {{3, 0}});
  h.CreateTopic("on-the-wrong-disk", 1, 2);
  h.Kill(2);
  h.Kill(1);
  Start(1, 5, {{1, 1, false}});
  EXPECT_EQ(h.Partition("a", 0).leader, NodeId(1));
  EXPECT_EQ(h.Partition("a", 0).recovery, PartitionRecovery());
  EXPECT_EQ(h.Partition("on-the-wrong-disk", 0).leader, kNoNode);
}

TEST_F(DirectoriesTest, ALogThatWasMovedOffAnAbsentDiskLeadsOnlyAsTheLastCompleteOne) {
  Start(1, 1, {{1, 0}});
  Start(2, 2, {{2, 0}});
  h.CreateTopic("a", 1, 2, {{"min.insync.replicas", "2"}});
  h.Kill(1);
  h.Kill(2);
  Start(1, 3, {{3, 0}});
  ASSERT_EQ(Propose(1, "a", 0, 3, /*begins_anew=*/false), 0);
  EXPECT_EQ(h.Partition("a", 0).leader, kNoNode);
  Start(2, 4, {{4, 0}});
  ASSERT_EQ(Propose(2, "a", 0, 4, /*begins_anew=*/false), 0);
  EXPECT_EQ(h.Partition("a", 0).leader, NodeId(2));
  EXPECT_EQ(h.Partition("a", 0).recovery.unclean_epoch, h.Partition("a", 0).leader_epoch);
}

TEST_F(DirectoriesTest, ALogThatStayedBecauseItsNewDiskFailedIsComplete) {
  Start(1, 1, {{1, 0}, {2, 0}});
  h.CreateTopic("a", 1, 1);
  ASSERT_EQ(Propose(1, "a", 0, 2, /*begins_anew=*/false), 0);
  Fail(1, Disk(2));
  ASSERT_EQ(h.Partition("a", 0).leader, kNoNode);
  ASSERT_EQ(Propose(1, "a", 0, 1, /*begins_anew=*/false), 0);
  EXPECT_EQ(h.Partition("a", 0).leader, NodeId(1));
  EXPECT_EQ(h.Partition("a", 0).recovery, PartitionRecovery());
}

TEST_F(DirectoriesTest, TheRightDiskIsOutdatedOnceAnotherReplicaHasLed) {
  Start(1, 1, {{1, 0}});
  Start(2, 2, {{2, 0}});
  h.CreateTopic("a", 1, 2, {{"min.insync.replicas", "2"}});
  h.Kill(1);
  h.Kill(2);
  Start(1, 3, {{1, 0}});
  Start(2, 4, {{2, 2}});
  ASSERT_EQ(h.AlterIsr("a", 0, {1, 2}), 0);
  h.Kill(1);
  h.Kill(2);
  Start(1, 5, {{1, 1}});
  EXPECT_EQ(h.Partition("a", 0).leader, kNoNode);
}

TEST_F(DirectoriesTest, NoNewPartitionDependsOnAnOutdatedDisk) {
  Start(1, 1, {{1, 0}});
  h.CreateTopic("a", 1, 1);
  h.Kill(1);
  Start(1, 2, {{1, 0}});
  const auto rejected = h.CreateTopic("b", 1, 1);
  EXPECT_NE(rejected.error_message().find("copy of a disk"), std::string::npos);
  EXPECT_EQ(rejected.error(), kafka::Code(kafka::KafkaError::kInvalidReplicationFactor));
  Start(2, 20, {{3, 0}});
  h.CreateTopic("b", 4, 1);
  for (int p = 0; p < 4; ++p) EXPECT_EQ(h.Partition("b", p).replicas, testing::Replicas({2}));

  pb::MovePartitionsRequest move;
  *move.mutable_caller() = h.Caller(2);
  move.add_topics()->set_name("b");
  move.mutable_topics(0)->add_partitions()->mutable_target()->add_values(1);
  const auto move_error = [&, this] {
    return h.Do<pb::MovePartitionsResponse>("MovePartitions", move).topics(0).partitions(0).error();
  };
  EXPECT_NE(move_error(), 0);
  h.Kill(1);
  Start(1, 3, {{1, 1}});
  EXPECT_EQ(move_error(), 0);
}

TEST_F(DirectoriesTest, NewReplicasAvoidTheOutdatedOneOfTwoDisks) {
  SpreadTopic();
  h.Kill(1);
  Start(1, 2, {{1, 0}, {2, 1}});
  EXPECT_EQ(CountOnFirstDisk("b", 4), 0);
}

TEST_F(DirectoriesTest, AStalledDirectoryFailsOverAloneWhereAHealthyOneCanLead) {
  const int only_replica = SpreadTopic()[1].front();
  Start(2, 2, {{3, 0}, {4, 0}});
  h.CreateTopic("b", 2, 2);
  ASSERT_EQ(DirectoryOf("b", 0, 1), Disk(1));
  Stall(2, DirectoryOf("b", 0, 2), 4000);
  Stall(1, Disk(1), 9000);
  EXPECT_EQ(h.Partition("b", 0).isr.size(), 2U);
  EXPECT_EQ(h.Beat(2).stalled_directories_size(), 1);
  Stall(1, Disk(1), 9500);
  EXPECT_EQ(h.Partition("b", 0).isr, Replicas({2}));
  EXPECT_EQ(h.Partition("b", 1).isr.size(), 2U);
  EXPECT_EQ(h.Partition("a", only_replica).leader, NodeId(1));
  EXPECT_EQ(h.AlterIsr("b", 0, {1, 2}), Code(KafkaError::kIneligibleReplica));
  EXPECT_FALSE(h.Beat(1).is_fenced());
  EXPECT_EQ(h.AlterIsr("b", 0, {1, 2}), 0);
}

TEST_F(DirectoriesTest, AStalledDirectoryGetsNoNewReplicas) {
  SpreadTopic();
  Stall(1, Disk(1), 1000);  // `why` names it from now on
  EXPECT_EQ(CountOnFirstDisk("b", 4), 0);
}

TEST_F(DirectoriesTest, ADirectoryReturnsAndALateHeartbeatDoesNotFailItAgain) {
  const int partition = SpreadTopic()[1].front();
  Fail(1, Disk(1));
  EXPECT_EQ(h.Partition("a", partition).leader, kNoNode);
  pb::HeartbeatRequest beat;
  *beat.mutable_caller() = h.Caller(1);
  beat.set_directories_version(2);
  h.Do<pb::HeartbeatResponse>("Heartbeat", beat);
  Fail(1, Disk(1));
  EXPECT_EQ(h.Partition("a", partition).leader, NodeId(1));
}

TEST_F(DirectoriesTest, AFullDiskCostsOnlyTheDeletedTopicsThatAreOnIt) {
  Start(1, 1, {{1, 0}, {2, 0}});
  Tell({90, 20});
  ASSERT_EQ(CountOnFirstDisk("older", 1), 1);
  Tell({20, 90});
  ASSERT_EQ(CountOnFirstDisk("newer", 1), 0);
  for (const char* name : {"older", "newer"}) {
    pb::DeleteTopicsRequest deletion;
    *deletion.mutable_caller() = h.Caller(1);
    deletion.add_topics()->set_name(name);
    h.Do<pb::DeleteTopicsResponse>("DeleteTopics", deletion);
    h.loop.Advance(Millis(5));
  }
  Tell({20, 5});
  pb::HeartbeatRequest beat;
  *beat.mutable_caller() = h.Caller(1);
  beat.set_needs_space(true);
  for (int i = 0; i < 2; ++i) {
    beat.set_applied_index(h.controller->committed().index().value());
    h.Do<pb::HeartbeatResponse>("Heartbeat", beat);
    const auto kept = DeletedTopics(h.controller->committed());
    ASSERT_EQ(kept.size(), 1U);
    EXPECT_EQ(kept[0].name(), "older");
  }
}

TEST_F(DirectoriesTest, ARestoreFromAFailedDirectoryLeavesTheNewerTopicAlone) {
  SpreadTopic();
  pb::DeleteTopicsRequest deletion;
  *deletion.mutable_caller() = h.Caller(1);
  deletion.add_topics()->set_name("a");
  h.Do<pb::DeleteTopicsResponse>("DeleteTopics", deletion);
  Fail(1, Disk(1));
  h.CreateTopic("a", 1, 1);
  const TopicPartition newer = h.Name("a", 0);
  pb::RestoreTopicsRequest restore;
  *restore.mutable_caller() = h.Caller(1);
  restore.add_topics()->set_name("a");
  EXPECT_EQ(h.Do<pb::RestoreTopicsResponse>("RestoreTopics", restore).topics(0).error(),
            Code(KafkaError::kTopicAlreadyExists));
  EXPECT_EQ(h.Name("a", 0), newer);
}

}  // namespace
}  // namespace quorate
