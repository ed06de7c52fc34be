// Compaction on several brokers: each replica by itself, and those that were away.
#include "broker/replica/maintenance/compactor.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "broker/replica/testing/replica_cluster.h"
#include "metadata/kinds.h"
#include "storage/log.h"
#include "storage/records/record_batch_builder.h"

namespace quorate::testing {
namespace {

constexpr Micros kWhile = std::chrono::seconds(1);

class CompactorTest : public ::testing::Test {
 protected:
  void AllowCompaction() {
    cluster_.Commit({FeatureRecord(std::string(kMetadataLevelFeature), kCompactionLevel)});
  }
  TopicPartition MakeTopic(const std::string& name, std::map<std::string, std::string> more = {}) {
    more["cleanup.policy"] = "compact";
    more["segment.ms"] = "30";  // one or two batches
    return cluster_.MakeTopic(name, {1, 2, 3}, more);
  }
  void Write(int broker, const TopicPartition& id, const std::string& key,
             std::optional<std::string> value) {
    RecordBatchBuilder builder;
    std::optional<std::string_view> view;
    if (value.has_value()) view = *value;
    builder.Add(cluster_.loop().clock().WallNow(), key, view);
    AppendRequest request;
    request.partition = id;
    request.batches = SharedBytes::FromString(builder.Build());
    bool stored = false;
    cluster_.replicas(broker).Append(std::move(request), [&stored](const AppendOutcome& outcome) {
      stored = outcome.status.ok();
    });
    cluster_.Run(std::chrono::milliseconds(20));
    ASSERT_TRUE(stored);
  }
  // The leader, broker 1, deletes "a" and forgets the deletion; "b" is 39 in the end.
  void DeleteAndPurge(const TopicPartition& id) {
    Write(1, id, "a", std::nullopt);
    for (int i = 0; i < 40; ++i) {
      Write(1, id, "b", std::to_string(i));
      cluster_.Run(std::chrono::milliseconds(100));
    }
    ASSERT_GT(LogOf(1, id).compaction().purged_to, Offset(1));
  }
  const Log& LogOf(int broker, const TopicPartition& id) {
    return *cluster_.partition(broker, id)->log();
  }
  // By key; those that were deleted are not there.
  std::map<std::string, std::string> LastValues(int broker, const TopicPartition& id) {
    std::map<std::string, std::string> values;
    const Log& log = LogOf(broker, id);
    const std::string bytes =
        *log.Read(log.log_start_offset(), log.end_offset(), 1 << 20, true)->ToBytes();
    const BatchViews batches = *ValidateBatches(bytes, {}, {true});
    for (const RecordBatchView& batch : batches) {
      auto records = *RecordIterator::Open(batch);
      while (const auto record = *records.Next()) {
        values.erase(std::string(*record->key));
        if (record->value.has_value()) values.emplace(*record->key, *record->value);
      }
    }
    return values;
  }

  ReplicaCluster cluster_{3};
};

TEST_F(CompactorTest, EachReplicaIsCompactedByItself) {
  AllowCompaction();
  const TopicPartition id = MakeTopic("t");
  for (int i = 0; i < 40; ++i) Write(1, id, i % 2 == 0 ? "a" : "b", std::to_string(i));
  cluster_.Run(kWhile);
  for (const int broker : {1, 2, 3}) {
    EXPECT_GT(LogOf(broker, id).compaction().clean_to, Offset(30)) << broker;
    EXPECT_LT(LogOf(broker, id).size_bytes(), 600) << broker;
    EXPECT_EQ(LogOf(broker, id).end_offset(), Offset(40));
    EXPECT_EQ(LastValues(broker, id),
              (std::map<std::string, std::string>{{"a", "38"}, {"b", "39"}}));
  }
  EXPECT_GT(cluster_.replicas(1).compactor().stats().jobs, 0);
}

TEST_F(CompactorTest, ItWaitsUntilAllNodesCanFollow) {
  const TopicPartition id = MakeTopic("t");
  for (int i = 0; i < 20; ++i) Write(1, id, "a", std::to_string(i));
  cluster_.Run(kWhile);
  EXPECT_EQ(LogOf(1, id).compaction(), CompactionMarks());
  EXPECT_EQ(cluster_.broker(1).needed_level, kCompactionLevel);
  AllowCompaction();
  cluster_.Run(kWhile);
  EXPECT_GT(LogOf(1, id).compaction().clean_to, Offset(0));
}

// Scenario I6.
TEST_F(CompactorTest, AKeyThatWasDeletedDoesNotComeBack) {
  AllowCompaction();
  const TopicPartition id = MakeTopic("t", {{"delete.retention.ms", "100"}});
  Write(1, id, "a", "1");
  cluster_.Crash(3);
  cluster_.Fence(3);
  DeleteAndPurge(id);
  cluster_.Restart(3);
  cluster_.Run(kWhile);
  EXPECT_EQ(LogOf(3, id).end_offset(), Offset(42));
  EXPECT_EQ(LastValues(3, id), (std::map<std::string, std::string>{{"b", "39"}}));
  EXPECT_EQ(cluster_.image().FindPartition(id)->isr.size(), 3u);
}

// What the leader purged by its setting and clock of then, this replica's of now say nothing about.
TEST_F(CompactorTest, NorWhereAReplicaLivedOnWithoutItsLeader) {
  AllowCompaction();
  const TopicPartition id = MakeTopic("t", {{"delete.retention.ms", "100"}});
  Write(1, id, "a", "1");
  cluster_.hub().cut.insert("host3");
  cluster_.hub().dead_streams = cluster_.hub().streams;
  cluster_.Run(std::chrono::minutes(2));  // the others find one another again
  cluster_.Fence(3);
  DeleteAndPurge(id);
  cluster_.Commit({TopicConfigRecord("t", "delete.retention.ms", "86400000"),
                   FenceRecord(3, cluster_.broker(3).epoch, false)});
  cluster_.hub().cut.clear();
  cluster_.Run(std::chrono::minutes(1));
  EXPECT_EQ(LastValues(3, id), (std::map<std::string, std::string>{{"b", "39"}}));
  EXPECT_EQ(cluster_.image().FindPartition(id)->isr.size(), 3u);
}

TEST_F(CompactorTest, OneThatCannotBeIsNamedAndTheOthersGoOn) {
  const TopicPartition bad = MakeTopic("bad");
  const TopicPartition good = MakeTopic("good");
  for (int i = 0; i < 20; ++i) {
    Write(1, bad, "a", std::to_string(i));
    Write(1, good, "a", std::to_string(i));
  }
  cluster_.broker(1).files.CorruptByte("/data/bad-0/00000000000000000000.log", 66, '~');
  AllowCompaction();
  cluster_.Run(kWhile);
  EXPECT_EQ(LogOf(1, bad).compaction().clean_to, Offset(0));
  EXPECT_GT(LogOf(1, good).compaction().clean_to, Offset(0));
  EXPECT_GT(LogOf(2, bad).compaction().clean_to, Offset(0));
  EXPECT_EQ(cluster_.replicas(1).compactor().troubled_count(), size_t{1});
}

TEST_F(CompactorTest, ALogThatGoesMeanwhileIsNoTrouble) {
  AllowCompaction();
  for (int round = 0; round < 8; ++round) {
    const TopicPartition id = MakeTopic("t");
    for (int i = 0; i < 12; ++i) Write(1, id, "a", std::to_string(i));
    cluster_.Run(std::chrono::milliseconds(90 + 3 * round));
    cluster_.Commit({RemoveTopicRecord(id.topic_id)});
    cluster_.Run(std::chrono::milliseconds(round));
  }
  cluster_.Run(kWhile);
  EXPECT_EQ(cluster_.replicas(1).compactor().troubled_count(), size_t{0});
  EXPECT_TRUE(cluster_.broker(1).failed_directories.empty());
}

TEST_F(CompactorTest, ThreadsAndPauseCanChangeMeanwhile) {
  AllowCompaction();
  const TopicPartition id = MakeTopic("t");
  ReplicaManagerOptions options;
  options.compaction.threads = 0;
  cluster_.replicas(1).SetOptions(options);
  for (int i = 0; i < 40; ++i) Write(1, id, "a", std::to_string(i));
  cluster_.Run(kWhile);
  EXPECT_EQ(LogOf(1, id).compaction(), CompactionMarks());
  EXPECT_GT(LogOf(2, id).compaction().clean_to, Offset(0));
  options.compaction.threads = 2;
  cluster_.replicas(1).SetOptions(options);
  cluster_.Run(kWhile);
  EXPECT_EQ(LogOf(1, id).compaction(), CompactionMarks()) << "it looks every 15 s";
  options.compaction.pause = std::chrono::milliseconds(100);
  cluster_.replicas(1).SetOptions(options);
  cluster_.Run(kWhile);
  EXPECT_GT(LogOf(1, id).compaction().clean_to, Offset(0));
}

TEST_F(CompactorTest, NothingIsCompactedWhileCleanupIsPaused) {
  AllowCompaction();
  cluster_.Commit({BrokerConfigRecord("quorate.default.cleanup.paused", "true")});
  const TopicPartition id = MakeTopic("t");
  for (int i = 0; i < 20; ++i) Write(1, id, "a", std::to_string(i));
  cluster_.Run(kWhile);
  for (const int broker : {1, 2, 3}) EXPECT_EQ(LogOf(broker, id).compaction(), CompactionMarks());
  cluster_.Commit({TopicConfigRecord("t", "quorate.cleanup.paused", "false")});
  cluster_.Run(kWhile);
  EXPECT_GT(LogOf(1, id).compaction().clean_to, Offset(0));
}

}  // namespace
}  // namespace quorate::testing
