// The write-ahead log under the partitions of a broker.
#include "broker/replica/wal/write_ahead_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "base/fault_point.h"
#include "broker/replica/testing/replica_cluster.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/levels.h"

namespace quorate::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class WriteAheadLogTest : public ::testing::Test {
 protected:
  using Op = MemoryFileSystem::Op;
  static constexpr int kTopics = 12;

  WriteAheadLogTest() : cluster_(1) {}

  void Start(int32_t level = kWalLevel) {
    cluster_.Commit({FeatureRecord(std::string(kMetadataLevelFeature), level)});
    for (int i = 0; i < kTopics; ++i)
      ids_.push_back(cluster_.MakeTopic("t" + std::to_string(i), {1}));
    cluster_.Run();
    files().set_hook([this](Op op, const std::string& path) {
      if (op == Op::kSync && path.ends_with(".log")) ++segment_syncs_;
      if (op == Op::kSync && IsWalDataFile(path)) ++wal_syncs_;
      return op == failing_op_ && path.ends_with(failing_path_) ? failure_ : absl::OkStatus();
    });
  }
  void Fail(Op op, const std::string& path, const absl::Status& failure) {
    failing_op_ = op;
    failing_path_ = path;
    failure_ = failure;
  }
  // Appends to every topic at once, and returns how many appends were acknowledged.
  int ProduceToAll(const std::string& value) {
    std::vector<std::shared_ptr<ReplicaCluster::Produced>> all;
    all.reserve(ids_.size());
    for (const TopicPartition& id : ids_) all.push_back(cluster_.Produce(1, id, value));
    cluster_.Run();
    return static_cast<int>(std::ranges::count_if(
        all, [](const auto& one) { return one->outcome && one->outcome->status.ok(); }));
  }
  void LosePower() {
    cluster_.Crash(1, /*power=*/true);
    cluster_.Restart(1);
    cluster_.Run();
  }
  MemoryFileSystem& files() { return cluster_.broker(1).files; }
  int64_t OldestGeneration() {
    return WalState::Parse(*files().ReadFile("/data/wal.state"))->oldest;
  }

  ReplicaCluster cluster_;
  std::vector<TopicPartition> ids_;
  int segment_syncs_ = 0;
  int wal_syncs_ = 0;

 private:
  Op failing_op_ = Op::kSync;
  std::string failing_path_;
  absl::Status failure_;
};

TEST(WalPolicyTest, SmallAppendsUseTheWalUnlessTheyAreRare) {
  const std::vector<int> logs(WalPolicy::kFewLogs + 1);
  MonoTime now = MonoTime() + std::chrono::hours(1);
  WalPolicy policy;
  for (const int& log : logs) EXPECT_EQ(policy.UsesWal(&log, 1000, now), &log == &logs.back());
  EXPECT_FALSE(policy.UsesWal(logs.data(), WalPolicy::kMaxBytes + 1, now));
  now = now + WalPolicy::kLinger;
  for (int i = 0; i < 50; ++i)
    EXPECT_FALSE(policy.UsesWal(logs.data(), 1000, now = now + WalPolicy::kWindow / 10));
  for (int i = 0; i < 20; ++i) policy.UsesWal(logs.data(), 1000, now);
  EXPECT_TRUE(policy.UsesWal(logs.data(), 1000, now));
}

TEST(WalPolicyTest, AFewStreamingLogsAreWrittenOnceWhateverSmallAppendsDo) {
  const std::vector<int> logs(50);
  const MonoTime now = MonoTime() + std::chrono::hours(1);
  WalPolicy policy;
  for (const int& log : logs) policy.UsesWal(&log, 100, now);
  for (size_t i = 0; i < 100; ++i) EXPECT_FALSE(policy.UsesWal(&logs[i % 6], 200'000, now));
  for (const int& log : logs) policy.UsesWal(&log, 200'000, now);
  EXPECT_TRUE(policy.UsesWal(logs.data(), 200'000, now));
}

TEST_F(WriteAheadLogTest, OneSyncMakesManyPartitionsSurviveAPowerLoss) {
  Start();
  ASSERT_EQ(ProduceToAll("a"), kTopics);
  segment_syncs_ = wal_syncs_ = 0;
  ASSERT_EQ(ProduceToAll("b"), kTopics);
  EXPECT_EQ(segment_syncs_, 0);
  EXPECT_THAT(wal_syncs_, ::testing::AnyOf(1, 2)) << "the write queue may yield once";
  EXPECT_EQ(cluster_.Positions(1, ids_.back()).flushed_end_offset, Offset(0));
  LosePower();
  for (const TopicPartition& id : ids_) EXPECT_THAT(cluster_.Values(1, id), ElementsAre("a", "b"));
  EXPECT_FALSE(files().Exists("/data/wal.0"));
}

TEST_F(WriteAheadLogTest, SegmentsAreWrittenLaterAndAKilledProcessLosesNothing) {
  Start();
  const auto stored = [this] { return files().ReadFile("/data/t11-0/00000000000000000000.log"); };
  ASSERT_EQ(ProduceToAll("first"), kTopics);
  ASSERT_EQ(ProduceToAll("second"), kTopics);
  EXPECT_THAT(*stored(), ::testing::Not(HasSubstr("second")));
  EXPECT_THAT(cluster_.Values(1, ids_.back()), ElementsAre("first", "second"));
  cluster_.Run(WriteAheadLog::kIdleAfter);
  EXPECT_THAT(*stored(), HasSubstr("second"));
  ASSERT_EQ(ProduceToAll("third"), kTopics);
  cluster_.Crash(1);
  EXPECT_THAT(*stored(), ::testing::Not(HasSubstr("third")));
  cluster_.Restart(1);
  cluster_.Run();
  EXPECT_THAT(cluster_.Values(1, ids_.back()), ElementsAre("first", "second", "third"));
}

TEST_F(WriteAheadLogTest, AnAppendWithAcksOneTakesTheTailIntoTheSegment) {
  Start();
  ASSERT_EQ(ProduceToAll("first"), kTopics);
  ASSERT_EQ(ProduceToAll("second"), kTopics);
  cluster_.Produce(1, ids_.back(), "third", /*acks=*/1);
  cluster_.Run();
  EXPECT_THAT(*files().ReadFile("/data/t11-0/00000000000000000000.log"),
              ::testing::AllOf(HasSubstr("second"), HasSubstr("third")));
}

TEST_F(WriteAheadLogTest, AFailedWriteOfATailFailsTheDirectoryAndReleasesNothing) {
  Start();
  ASSERT_EQ(ProduceToAll("a"), kTopics);
  ASSERT_EQ(ProduceToAll("b"), kTopics);
  Fail(Op::kWrite, "t11-0/00000000000000000000.log", absl::DataLossError("I/O error"));
  cluster_.Run(std::chrono::seconds(5));
  EXPECT_THAT(cluster_.broker(1).failed_directories, ElementsAre("/data"));
  Fail(Op::kWrite, "", absl::OkStatus());
  LosePower();
  EXPECT_THAT(cluster_.Values(1, ids_.back()), ElementsAre("a", "b"));
}

TEST_F(WriteAheadLogTest, AppendsWriteThroughWhileTheArenaIsAtItsLimit) {
  Start();
  WalTails& tails = cluster_.partition(1, ids_[0])->handle().directory()->wal().tails();
  std::vector<SharedBytes> held;
  while (tails.HasRoom()) held.push_back(tails.Take(WalArena::kBlockBytes).bytes);
  EXPECT_EQ(std::ssize(held) << 20, WalTails::kMaxHeldBytes);
  ASSERT_EQ(ProduceToAll("first"), kTopics);
  ASSERT_EQ(ProduceToAll("second"), kTopics);
  EXPECT_THAT(*files().ReadFile("/data/t11-0/00000000000000000000.log"), HasSubstr("second"));
}

TEST_F(WriteAheadLogTest, LogsTakeTurnsToHaveTheirTailsWritten) {
  Start();
  ASSERT_EQ(ProduceToAll("first"), kTopics);
  ASSERT_EQ(ProduceToAll("second"), kTopics);
  WalTails& tails = cluster_.partition(1, ids_[0])->handle().directory()->wal().tails();
  const auto waiting = [this] {
    return std::ranges::count_if(ids_, [this](const TopicPartition& id) {
      return cluster_.partition(1, id)->handle().log()->state().has_tail();
    });
  };
  for (const int left : {5, 2}) {  // A round takes 2 MiB.
    tails.Take(WalArena::kBlockBytes);
    tails.MaybeSweep(/*is_due=*/false);
    cluster_.Run();
    EXPECT_EQ(waiting(), left);
  }
}

TEST_F(WriteAheadLogTest, ThereIsNoneBeforeTheUpgradeIsFinalized) {
  Start(kWalLevel - 1);
  ASSERT_EQ(ProduceToAll("a"), kTopics);
  EXPECT_EQ(segment_syncs_, kTopics);
  EXPECT_FALSE(files().Exists("/data/wal.0"));
}

TEST_F(WriteAheadLogTest, ACheckpointFollowsTheLoadAndThenNothingIsWritten) {
  Start();
  ASSERT_EQ(ProduceToAll("a"), kTopics);
  cluster_.Run(3 * WriteAheadLog::kIdleAfter);
  EXPECT_EQ(cluster_.Positions(1, ids_.back()).flushed_end_offset, Offset(1));
  EXPECT_EQ(OldestGeneration(), 1);
  EXPECT_LE(files().ReadFile("/data/wal.0")->size(), size_t{256} << 10);
  cluster_.Run(std::chrono::seconds(20));
  const int64_t operations = files().operations();
  cluster_.Run(std::chrono::minutes(1));
  EXPECT_EQ(files().operations(), operations);
}

TEST_F(WriteAheadLogTest, AFailedFlushReleasesNothing) {
  Start();
  ASSERT_EQ(ProduceToAll("a"), kTopics);
  Fail(Op::kSync, "t11-0/00000000000000000000.log", absl::DataLossError("I/O error"));
  cluster_.Run(std::chrono::seconds(5));
  EXPECT_EQ(OldestGeneration(), 0);
  LosePower();
  EXPECT_THAT(cluster_.Values(1, ids_.back()), ElementsAre("a"));
}

TEST_F(WriteAheadLogTest, AReleaseAfterAFailedFlushShows) {
  const ScopedMutants mutant("wal-releases-unflushed");
  Start();
  ASSERT_EQ(ProduceToAll("a"), kTopics);
  Fail(Op::kSync, "t11-0/00000000000000000000.log", absl::DataLossError("I/O error"));
  cluster_.Run(std::chrono::seconds(5));
  EXPECT_EQ(OldestGeneration(), 1);
}

TEST_F(WriteAheadLogTest, WithoutSpaceForItPartitionsFlushTheirOwnSegments) {
  Start();
  Fail(Op::kWrite, "/wal.0", absl::ResourceExhaustedError("no space"));
  ASSERT_EQ(ProduceToAll("a"), kTopics);
  EXPECT_EQ(segment_syncs_, kTopics);
  EXPECT_THAT(cluster_.broker(1).failed_directories, ::testing::IsEmpty());
}

TEST_F(WriteAheadLogTest, ItsFailedSyncAcknowledgesNothingAndFailsTheDirectory) {
  Start();
  ASSERT_EQ(ProduceToAll("a"), kTopics);
  Fail(Op::kSync, "/wal.0", absl::DataLossError("I/O error"));
  EXPECT_EQ(ProduceToAll("b"), 0);
  EXPECT_THAT(cluster_.broker(1).failed_directories, ElementsAre("/data"));
}

TEST_F(WriteAheadLogTest, AnEntryAfterALargeAppendWaitsForThatAppendsFlush) {
  Start();
  ASSERT_EQ(ProduceToAll("a"), kTopics);
  Fail(Op::kSync, "t11-0/00000000000000000000.log", absl::DataLossError("I/O error"));
  cluster_.Produce(1, ids_.back(), std::string(WalPolicy::kMaxBytes, 'x'));
  cluster_.loop().RunPosted();
  ProduceToAll("b");
  EXPECT_EQ(cluster_.Positions(1, ids_.back()).durable_end_offset, Offset(1));
}

TEST_F(WriteAheadLogTest, ADeletedTopicDoesNotComeBack) {
  Start();
  ASSERT_EQ(ProduceToAll("a"), kTopics);
  cluster_.Commit({RemoveTopicRecord(ids_.back().topic_id)});
  cluster_.Run();
  LosePower();
  EXPECT_EQ(cluster_.replicas(1).stats().stray_directories, 0);
  EXPECT_FALSE(files().Exists("/data/t11-0"));
}

TEST_F(WriteAheadLogTest, DeletingATopicFreesTheSpaceThatAReplayLacks) {
  Start();
  ASSERT_EQ(ProduceToAll("old"), kTopics);
  cluster_.Run(std::chrono::seconds(3));
  ASSERT_EQ(ProduceToAll("new"), kTopics);
  cluster_.Crash(1, /*power=*/true);
  files().set_hook([this](Op op, const std::string& path) {
    const bool is_full = op == Op::kWrite && path.ends_with(".log") &&
                         files().Exists("/data/t0-0/00000000000000000000.log");
    return is_full ? absl::ResourceExhaustedError("no space") : absl::OkStatus();
  });
  cluster_.Restart(1);
  for (const TopicPartition& id : ids_) cluster_.Commit({IsrRecord(id.topic_id, 0, {}, -1)});
  cluster_.Run(std::chrono::seconds(5));
  ASSERT_TRUE(cluster_.replicas(1).directories().HasFailed("/data"));
  ASSERT_FALSE(cluster_.replicas(1).directories().IsLost("/data"));
  cluster_.Commit({RemoveTopicRecord(ids_[0].topic_id)});
  cluster_.Run(std::chrono::seconds(5));
  ASSERT_FALSE(cluster_.replicas(1).directories().HasFailed("/data"));
  EXPECT_FALSE(files().Exists("/data/t0-0"));
  EXPECT_THAT(cluster_.Values(1, ids_.back()), ElementsAre("old", "new"));
}

TEST_F(WriteAheadLogTest, ACleanShutdownRemovesIt) {
  Start();
  ASSERT_EQ(ProduceToAll("a"), kTopics);
  cluster_.StopCleanly(1);
  EXPECT_THAT(*files().List("/data"),
              ::testing::Each(::testing::Not(::testing::StartsWith("wal."))));
  EXPECT_TRUE(files().Exists(std::string("/data/") + kCleanMarkName));
}

}  // namespace
}  // namespace quorate::testing
