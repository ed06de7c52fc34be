#include "node/rescue/rescue.h"

#include "absl/strings/match.h"
#include "base/random.h"
#include "gtest/gtest.h"
#include "history/testing/written_log.h"
#include "metadata/cleanup_pause.h"
#include "metadata/config/topic_config.h"
#include "metadata/image_records.h"
#include "metadata/partition_health.h"
#include "metadata/testing/records.h"
#include "node/node_directory.h"
#include "node/node_settings.h"
#include "raft/metadata_copy.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

using testing::TestUuid;

// Node 1 is the controller that is left, in /1.
class RescueTest : public ::testing::Test {
 protected:
  RescueTest() { Make(1, /*topics=*/1); }

  static ServerConfig Config() {
    std::vector<std::string> warnings;
    return *ParseServerConfig(
        NodeSettings(),
        "process.roles=broker,controller\nnode.id=1\nlisteners=PLAINTEXT://localhost:9092,"
        "CONTROLLER://localhost:9093\ncontroller.quorum.voters=1@localhost:9093\nlog.dirs=/1",
        "f", {}, &warnings);
  }
  // Three brokers and so many topics.
  testing::WrittenLog LogWith(const std::string& directory, int topics) {
    testing::WrittenLog log(&files, directory + "/__cluster_metadata-0");
    log.Add({testing::RegisterRecord(1, 0), testing::RegisterRecord(2, 1),
             testing::RegisterRecord(4, 2), testing::ProducerIdsRecord(1000)},
            1000);
    for (int i = 1; i <= topics; ++i) {
      log.Add({testing::TopicRecord("t" + std::to_string(i), TestUuid(i)),
               testing::PartitionRecord(TestUuid(i), 0, {1, 2})},
              1000 + i);
    }
    return log;
  }
  // The directory of a node, with such a log.
  void Make(int node, int topics, const std::string& cluster = "c", uint64_t name = 0x11) {
    const std::string directory = "/" + std::to_string(node);
    FormatOptions options;
    options.cluster_id = cluster;
    options.node_id = NodeId(node);
    ASSERT_TRUE(FormatDirectories(files, {directory}, options, random).ok());
    LogWith(directory, topics).Write();
    ASSERT_TRUE(WriteFirstBatchFile(files, directory + "/__cluster_metadata-0", name).ok());
  }
  absl::StatusOr<RescuePlan> Plan(const std::vector<std::string>& others) {
    return PlanRescue(files, Config(), others);
  }

  MemoryFileSystem files;
  SeededRandom random{1};
};

TEST_F(RescueTest, TheNewestCopyCountsWhoseverItIs) {
  Make(4, /*topics=*/2);
  const RescuePlan plan = Plan({"/4"}).value();
  EXPECT_EQ(plan.finds.front().node, NodeId(4));
  EXPECT_EQ(plan.finds.front().time, 1002);
  EXPECT_EQ(plan.image.topics().size(), 2u);
  EXPECT_EQ(plan.unseen, std::vector{NodeId(2)});
}

TEST_F(RescueTest, WhatIsOfAnotherClusterOrLogOrEmptyIsRefused) {
  Make(2, 1, "other");
  Make(4, 1, "c", /*name=*/0x22);
  EXPECT_TRUE(absl::IsFailedPrecondition(Plan({"/2"}).status()));
  EXPECT_TRUE(absl::IsFailedPrecondition(Plan({"/4"}).status()));
  EXPECT_TRUE(absl::IsNotFound(Plan({"/typo"}).status()));
}

TEST_F(RescueTest, NothingIsGivenOutAgainAndNobodyLeads) {
  const MetadataImage before = Plan({})->image;
  const MetadataImage after = *ImageOfRecords(LogIndex(99), Term(9), RescuedRecords(*Plan({})));
  const PartitionState& state = *after.FindPartition(TestUuid(1), PartitionIndex(0));
  EXPECT_TRUE(AwaitsLogs(state));
  EXPECT_EQ(state.replicas, testing::Replicas({1, 2}));
  EXPECT_GE(state.leader_epoch, LeaderEpoch(1'000'000));
  EXPECT_GE(state.partition_epoch, PartitionEpoch(1'000'000));
  EXPECT_GT(after.next_producer_id(), ProducerId(1'000'000'000));
  EXPECT_FALSE(after.IsUnfenced(NodeId(2)));
}

TEST_F(RescueTest, TheNewLogBeginsBeyondAllThatANoteTellsOf) {
  const DirectoryNote note{0x11, "", {Term(8), LogIndex(500)}, Uuid(), Uuid()};
  ASSERT_TRUE(files.WriteFileAtomically("/1/.metadata-note", EncodeDirectoryNote(note)).ok());
  ASSERT_TRUE(Rescue(files, Config(), Plan({}).value()).ok());
  const MetadataCopy copy = ReadMetadataCopy(files, "/1").value();
  EXPECT_EQ(copy.end, LogIndex(kIndexesSkippedByRescue));
  EXPECT_GT(copy.last_term, Term(1'000'000));
  EXPECT_EQ(copy.first_batch, 0x11u);
  EXPECT_EQ(copy.voters->size(), 1u);
  EXPECT_TRUE(files.Exists("/1/__cluster_metadata-0.00000001.stray"));
}

TEST_F(RescueTest, ASecondRescueKeepsWhatTheFirstHad) {
  Make(4, /*topics=*/0);
  ASSERT_TRUE(Rescue(files, Config(), Plan({}).value()).ok());
  const RescuePlan plan = Plan({"/4"}).value();
  EXPECT_EQ(plan.finds.front().directory, "/1");
  EXPECT_EQ(plan.image.topics().size(), 1u);
  EXPECT_EQ(plan.epochs_skipped, kEpochsSkippedByRescue);
}

TEST_F(RescueTest, ASecondRescueTakesANewerCopyAndReusesNoEpoch) {
  Make(4, /*topics=*/2);
  ASSERT_TRUE(Rescue(files, Config(), Plan({}).value()).ok());
  const RescuePlan plan = Plan({"/4"}).value();
  EXPECT_EQ(plan.image.topics().size(), 2u);
  EXPECT_EQ(plan.epochs_skipped, 2 * kEpochsSkippedByRescue);
  ASSERT_TRUE(Rescue(files, Config(), plan).ok());
  EXPECT_EQ(RescuesBefore(ReadMetadataCopy(files, "/1")->end), 2);
  EXPECT_EQ(Plan({"/4"})->finds.front().directory, "/1");
}

TEST_F(RescueTest, ARescueThatFailsAtAnyStepCanBeRepeated) {
  absl::Status status = absl::UnknownError("not tried");
  for (int failing = 0;
       !status.ok() && !ReadMetadataCopy(files, "/1").value_or(MetadataCopy()).voters; ++failing) {
    const absl::StatusOr<RescuePlan> plan = Plan({});
    ASSERT_TRUE(plan.ok()) << failing << plan.status();
    ASSERT_EQ(plan->image.topics().size(), 1u);
    files.set_hook([left = failing](MemoryFileSystem::Op, const std::string&) mutable {
      return left-- == 0 ? absl::UnavailableError("the disk fails") : absl::OkStatus();
    });
    status = Rescue(files, Config(), *plan);
    files.set_hook(nullptr);
  }
  EXPECT_EQ(ReadMetadataCopy(files, "/1")->end, LogIndex(kIndexesSkippedByRescue));
}

TEST_F(RescueTest, CopiesThatWereRescuedSeparatelyAreNotMerged) {
  ASSERT_TRUE(Rescue(files, Config(), Plan({}).value()).ok());
  ASSERT_TRUE(files.Rename("/1", "/first").ok());
  Make(1, /*topics=*/1);
  RescuePlan plan = Plan({}).value();
  plan.jitter = 7;
  ASSERT_TRUE(Rescue(files, Config(), plan).ok());
  EXPECT_EQ(Plan({})->image.FindPartition(TestUuid(1), PartitionIndex(0))->leader_epoch,
            LeaderEpoch(kEpochsSkippedByRescue + 7));
  EXPECT_NE(Plan({"/first"}).status().message().find("rescued separately"), std::string::npos);
}

TEST_F(RescueTest, CleanupIsPausedWithoutTheExceptionsOfTheCopy) {
  RescuePlan plan = Plan({}).value();
  std::vector<std::string> records = RescuedRecords(plan);
  records.push_back(testing::TopicConfigRecord("t1", "quorate.cleanup.paused", "false"));
  records.push_back(testing::BrokerConfigRecord("quorate.default.cleanup.paused", "false"));
  records.push_back(testing::BrokerConfigRecord("quorate.default.cleanup.paused", "false", "2"));
  plan.image = *ImageOfRecords(LogIndex(99), Term(9), records);
  ASSERT_FALSE(IsCleanupPausedByDefault(plan.image));
  const MetadataImage after = *ImageOfRecords(LogIndex(199), Term(9), RescuedRecords(plan));
  EXPECT_TRUE(ResolveTopicConfig(after, "t1", NodeId(2), {}).cleanup_paused);
  EXPECT_EQ(TimeOfRescuedCopy(after), 1001);
}

TEST_F(RescueTest, ALogThatWentOnFromABackupDoesNotReplaceALaterTopic) {
  Make(4, /*topics=*/2);
  testing::WrittenLog restored(&files, "/1/__cluster_metadata-0");
  restored.Add({testing::RegisterRecord(1, 0)}, 1000);
  for (int i = 1; i <= 20; ++i)
    restored.Add({testing::ProducerIdsRecord(int64_t{1000} * i)}, 2000 + i);
  restored.Write();
  const absl::Status refused = Plan({"/4"}).status();
  EXPECT_TRUE(absl::IsFailedPrecondition(refused));
  EXPECT_TRUE(absl::StrContains(refused.message(), "move /1/__cluster_metadata-0 out")) << refused;
  EXPECT_TRUE(absl::StrContains(refused.message(), "leave out /4")) << refused;
}

TEST_F(RescueTest, AnOlderCopyMayHaveATopicThatWasDeletedSince) {
  Make(4, /*topics=*/1);
  testing::WrittenLog later = LogWith("/1", /*topics=*/1);
  later.Add({testing::RemoveTopicRecord(TestUuid(1))}, 2000);
  later.Write();
  EXPECT_EQ(Plan({"/4"}).value().image.topics().size(), 0u);
}

}  // namespace
}  // namespace quorate
