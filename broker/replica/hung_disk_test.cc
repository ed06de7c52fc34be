// One of a broker's three disks hangs while background work uses it.
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <string>
#include <utility>

#include "broker/replica/testing/replica_cluster.h"
#include "metadata/kinds.h"
#include "proto/quorate/metadata.pb.h"
#include "storage/records/record_batch_builder.h"

namespace quorate::testing {
namespace {

using std::chrono::seconds;

// Broker 1 has /a, /b and /c, and places new logs in that order.
struct HungDiskTest : ::testing::Test {
  explicit HungDiskTest(Micros scrub_interval = Micros(0)) : cluster(1, scrub_interval) {
    cluster.Commit({FeatureRecord(std::string(kMetadataLevelFeature), MetadataLevel())});
    cluster.StopCleanly(1);
    broker.disks = {{"/a", TestUuid(901)}, {"/b", TestUuid(902)}, {"/c", TestUuid(903)}};
    for (const auto& [path, id] : broker.disks)
      EXPECT_TRUE(broker.files.CreateDirectories(path).ok());
    cluster.Restart(1);
  }

  // A topic with 20 records of one key, in several segments.
  TopicPartition Fill(const std::string& name, const std::string& policy = "delete") {
    const TopicPartition id =
        cluster.MakeTopic(name, {1}, {{"cleanup.policy", policy}, {"segment.ms", "30"}});
    cluster.Run(seconds(3));
    for (int i = 0; i < 20; ++i) {
      RecordBatchBuilder builder;
      builder.Add(cluster.loop().clock().WallNow(), "key", "value");
      AppendRequest request;
      request.partition = id;
      request.batches = SharedBytes::FromString(builder.Build());
      replicas().Append(std::move(request),
                        [](const AppendOutcome& outcome) { EXPECT_TRUE(outcome.status.ok()); });
      cluster.Run(Millis(20));
    }
    return id;
  }
  // The jobs that begin within the next second do not end before Recover.
  void Hang(const std::string& path) {
    broker.pool->hold = true;
    cluster.Run(seconds(1));
    stuck = std::exchange(broker.pool->held, {});
    broker.pool->hold = false;
    EXPECT_FALSE(stuck.empty());
    replicas().directories().OnHangs(path, absl::UnavailableError("it hangs"));
    cluster.Run();
  }
  void Recover(const std::string& path) {
    broker.pool->held = std::move(stuck);
    broker.pool->Release();
    replicas().directories().OnResponds(path);
    cluster.Run(seconds(1));
  }
  // Runs `meanwhile` inside a call of the file system, which therefore takes that long.
  static void Stall(Task meanwhile) {
    TestLoop::is_on_pool = false;
    meanwhile();
    TestLoop::is_on_pool = true;
  }
  int64_t LogsIn(const std::string& path) {
    return std::ranges::count_if(broker.files.List(path).value(), [&](const std::string& name) {
      return broker.files.IsDirectory(path + "/" + name);
    });
  }
  ReplicaManager& replicas() { return cluster.replicas(1); }

  ReplicaCluster cluster;
  ReplicaCluster::Broker& broker = cluster.broker(1);
  std::deque<Task> stuck;
};

struct HungScrubTest : HungDiskTest {
  HungScrubTest() : HungDiskTest(seconds(1)) {}
};

TEST_F(HungDiskTest, ATopicIsDeletedWhileTheTargetOfItsMoveHangsAndThatDiskRecovers) {
  const TopicPartition id = Fill("t");
  bool has_hung = false;
  broker.files.set_hook([&](MemoryFileSystem::Op, const std::string& path) {
    if (has_hung || !path.starts_with("/b") || !replicas().Find(id)->Is<replica::Moving>())
      return absl::OkStatus();
    has_hung = true;
    Stall([&] {
      replicas().directories().OnHangs("/b", absl::UnavailableError("it hangs"));
      cluster.Run(seconds(5));
      cluster.Commit({RemoveTopicRecord(id.topic_id)});
      cluster.Run(seconds(10));
    });
    return absl::OkStatus();
  });
  ASSERT_TRUE(replicas().MoveToDirectory(id, "/b").ok());
  cluster.Run(seconds(20));
  EXPECT_TRUE(has_hung);
  Recover("/b");
  EXPECT_EQ(replicas().directories().failed_count(), 0U);
  EXPECT_FALSE(broker.files.Exists("/a/t-0"));
  EXPECT_FALSE(broker.files.Exists("/b/t-0"));
}

TEST_F(HungDiskTest, ADirectoryDoesNotReturnIfTheSyncThatHungFails) {
  const TopicPartition id = Fill("t");
  cluster.Produce(1, id, "last");
  broker.files.set_hook([&](MemoryFileSystem::Op op, const std::string& path) {
    if (op != MemoryFileSystem::Op::kSync || !path.ends_with(".log")) return absl::OkStatus();
    Stall([&] {
      replicas().directories().OnHangs("/a", absl::UnavailableError("it hangs"));
      cluster.Commit({RemoveTopicRecord(id.topic_id)});
      cluster.Run(seconds(5));
    });
    return absl::DataLossError("EIO");
  });
  cluster.Run(seconds(10));
  broker.files.set_hook(nullptr);
  Recover("/a");
  EXPECT_EQ(replicas().directories().failed_count(), 1U);
}

TEST_F(HungDiskTest, ATopicThatIsCreatedAgainOnAnotherDiskDoesNotWaitForAStalledOne) {
  for (const bool is_flushing : {false, true}) {
    SCOPED_TRACE(is_flushing);
    const std::string name = is_flushing ? "busy" : "idle";
    const TopicPartition old = Fill(name);
    ASSERT_EQ(replicas().DirectoryOf(old), "/a");
    const auto wal = replicas().Find(old)->handle().directory()->wal().writer();
    wal->StreamFor(name + "-0", /*generation=*/0);  // as its first entry does
    broker.pool->hold = true;
    if (is_flushing) cluster.Produce(1, old, "last");
    cluster.Run();
    cluster.Commit({RemoveTopicRecord(old.topic_id)});
    cluster.Run();
    stuck = std::exchange(broker.pool->held, {});
    broker.pool->hold = false;
    pb::MetadataRecord placed;
    const TopicPartition id{TestUuid(is_flushing ? 71 : 70), PartitionIndex(0)};
    ASSERT_TRUE(placed.ParseFromString(PartitionRecord(id.topic_id, 0, {1})));
    placed.mutable_partition()->add_directories(broker.disks.at("/b").ToBytes());
    cluster.Commit({TopicRecord(name, id.topic_id), placed.SerializeAsString()});
    cluster.Run(seconds(1));
    EXPECT_TRUE(replicas().Find(id)->Is<replica::Opening>());
    replicas().directories().SetStalled({broker.disks.at("/a")});
    cluster.Run(seconds(1));
    EXPECT_TRUE(replicas().Find(id)->Is<replica::Leading>());
    replicas().directories().SetStalled({});
    broker.pool->held = std::move(stuck);
    broker.pool->Release();
    cluster.Run(seconds(1));
    EXPECT_EQ(replicas().directories().failed_count(), 0U);
    EXPECT_EQ(LogsIn("/a"), 0) << "the deleted log is not quarantined";
    EXPECT_FALSE(wal->HasEntries(name + "-0")) << "they would keep the WAL from being released";
  }
}

TEST_F(HungDiskTest, CompactionContinuesOnTheOtherDisks) {
  ReplicaManagerOptions options;
  options.compaction.threads = 0;
  replicas().SetOptions(options);
  Fill("first", "compact");
  options.compaction = {.pause = Millis(100)};
  replicas().SetOptions(options);
  Hang("/a");
  const TopicPartition id = Fill("second", "compact");
  cluster.Run(seconds(1));
  EXPECT_GT(replicas().Find(id)->log()->compaction().clean_to, Offset(10));
}

TEST_F(HungScrubTest, TheScrubContinuesOnTheOtherDisks) {
  Fill("first");
  Hang("/a");
  const int64_t before = cluster.readings(1).scrubbed_bytes;
  const TopicPartition id = Fill("second");
  cluster.Run(seconds(2));
  EXPECT_GE(cluster.readings(1).scrubbed_bytes - before, replicas().Find(id)->log()->size_bytes());
}

TEST_F(HungScrubTest, ADirectoryReturnsOnlyOnceItsScrubHasEnded) {
  const TopicPartition id = Fill("t");
  cluster.Run(seconds(10));  // so that no checkpoint is due
  Hang("/a");
  cluster.Commit({RemoveTopicRecord(id.topic_id)});
  replicas().directories().OnResponds("/a");
  cluster.Run(seconds(5));
  EXPECT_EQ(replicas().directories().failed_count(), 1U);
  Recover("/a");
  EXPECT_EQ(replicas().directories().failed_count(), 0U);
}

TEST_F(HungDiskTest, MovesContinueWhileTheTargetOfAnotherHangs) {
  const TopicPartition id = Fill("t");
  cluster.Run(seconds(10));
  ASSERT_TRUE(replicas().MoveToDirectory(id, "/b").ok());
  Hang("/b");
  ASSERT_TRUE(replicas().MoveToDirectory(id, "/c").ok());
  cluster.Run(seconds(10));
  EXPECT_EQ(replicas().DirectoryOf(id), "/c");
  Recover("/b");
  EXPECT_EQ(LogsIn("/b"), 0) << "the unfinished copy is discarded";
}

TEST_F(HungDiskTest, MovesContinueWhileTheSourceOfAnotherHangs) {
  const TopicPartition first = Fill("first");
  const TopicPartition second = Fill("second");
  cluster.Run(seconds(10));
  ASSERT_TRUE(replicas().MoveToDirectory(first, "/c").ok());
  Hang("/a");
  ASSERT_TRUE(replicas().MoveToDirectory(second, "/c").ok());
  cluster.Run(seconds(10));
  EXPECT_EQ(replicas().DirectoryOf(second), "/c");
}

TEST_F(HungDiskTest, ADeletionThatTheHangInterruptsIsCompletedAfterTheReturn) {
  const TopicPartition id = Fill("t");
  cluster.Run(seconds(10));
  broker.pool->hold = true;
  cluster.Commit({RemoveTopicRecord(id.topic_id)});
  Hang("/a");
  Recover("/a");
  EXPECT_EQ(LogsIn("/a"), 0);
  EXPECT_EQ(replicas().directories().failed_count(), 0U);
}

}  // namespace
}  // namespace quorate::testing
