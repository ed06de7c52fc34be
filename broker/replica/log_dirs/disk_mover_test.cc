// Replicas that move between the two disks of broker 1.
#include "broker/replica/log_dirs/disk_mover.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "broker/replica/testing/replica_cluster.h"
#include "metadata/kinds.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using testing::ReplicaCluster;
using testing::TestUuid;
using Op = MemoryFileSystem::Op;

// Broker 1 has a replica of `id` in /a, with 20 records in several segments.
struct World {
  explicit World(std::initializer_list<int> replicas = {1}) {
    cluster.Commit({testing::FeatureRecord(std::string(kMetadataLevelFeature), MetadataLevel())});
    cluster.StopCleanly(1);
    for (const char* path : {"/a", "/b"}) EXPECT_TRUE(files.CreateDirectories(path).ok());
    EXPECT_TRUE(files.SyncDirectory("/").ok());
    cluster.broker(1).disks = {{"/a", TestUuid(901)}, {"/b", TestUuid(902)}};
    cluster.Restart(1);
    id = cluster.MakeTopic("t", replicas,
                           {{"segment.bytes", "1048576"}, {"min.insync.replicas", "1"}});
    cluster.Run(std::chrono::seconds(3));
    for (int i = 0; i < 20; ++i) Write();
  }
  void Write() {
    values.push_back(std::to_string(values.size()) + std::string(150'000, 'x'));
    const auto produced = cluster.Produce(state().leader.value(), id, values.back());
    cluster.Run();
    EXPECT_TRUE(produced->outcome && produced->outcome->status.ok());
  }
  KafkaError Move(const std::string& to) {
    return kafka::ErrorFor(cluster.replicas(1).MoveToDirectory(id, to));
  }
  void Slow() {
    ReplicaManagerOptions options;
    options.disk_move_rate = 1'000'000;
    cluster.replicas(1).SetOptions(options);
  }
  const PartitionState& state() const { return *cluster.image().FindPartition(id); }
  std::string Place() { return cluster.replicas(1).DirectoryOf(id); }
  bool HasAll() { return cluster.Values(1, id) == values; }
  // The directories in a log directory.
  std::vector<std::string> In(const std::string& path) {
    std::vector<std::string> names = *files.List(path);
    std::erase_if(names, [&](const auto& name) { return !files.IsDirectory(path + "/" + name); });
    return names;
  }

  ReplicaCluster cluster{2};
  MemoryFileSystem& files = cluster.broker(1).files;
  TopicPartition id;
  std::vector<std::string> values;
};

TEST(DiskMoverTest, ALeaderMovesWhileItIsWrittenToAndLeadsInANewEpoch) {
  World w({1, 2});
  const LeaderEpoch epoch = w.state().leader_epoch;
  w.Slow();
  EXPECT_EQ(w.Move("/b"), KafkaError::kNone);
  for (int i = 0; i < 5; ++i) w.Write();
  w.cluster.Run(std::chrono::seconds(2));
  EXPECT_EQ(w.Place(), "/a") << "faster than its limit";
  w.cluster.Run(std::chrono::seconds(3));
  EXPECT_EQ(w.Place(), "/b");
  EXPECT_EQ(w.state().DirectoryOf(NodeId(1)), TestUuid(902));
  EXPECT_EQ(w.cluster.Positions(1, w.id).leader_epoch, epoch + 1);
  EXPECT_EQ(w.cluster.Positions(1, w.id).high_watermark, Offset(25));
  EXPECT_EQ(w.cluster.partition(1, w.id)->log()->recovery().bytes_scanned, 0);
  w.Write();
  EXPECT_TRUE(w.HasAll());
  EXPECT_TRUE(w.In("/a").empty());
  EXPECT_EQ(w.In("/b"), std::vector<std::string>{"t-0"});
}

TEST(DiskMoverTest, AFollowerMovesThereAndBackAndStaysInSync) {
  World w({2, 1});
  const LeaderEpoch epoch = w.state().leader_epoch;
  for (const char* to : {"/b", "/a"}) {
    w.Move(to);
    w.cluster.Run(std::chrono::seconds(3));
    w.Write();
    EXPECT_EQ(w.Place(), to);
    EXPECT_TRUE(w.HasAll());
  }
  EXPECT_EQ(w.state().leader_epoch, epoch);
  EXPECT_EQ(w.state().isr.size(), 2u);
}

TEST(DiskMoverTest, DeletedRecordsStayDeleted) {
  World w;
  w.cluster.replicas(1).Trim({{w.id, Offset(3)}}, [](const std::vector<TrimOutcome>&) {});
  w.Move("/b");
  w.cluster.Run();
  w.cluster.Crash(1, /*power=*/true);
  w.cluster.Restart(1);
  EXPECT_EQ(w.Place(), "/b");
  EXPECT_EQ(w.cluster.Positions(1, w.id).log_start_offset, Offset(3));
}

TEST(DiskMoverTest, TheDirectoryThatItIsInCancelsAMove) {
  World w;
  w.Slow();
  w.Move("/b");
  w.cluster.Run(std::chrono::seconds(1));
  w.cluster.replicas(1).DescribeDirectories(std::nullopt, [](const auto& directories) {
    const DirectoryOutline::Replica& copy = directories.at(1).replicas.at(0);
    EXPECT_TRUE(copy.is_copy && copy.size_bytes > 0 && copy.records_left > 0);
  });
  w.cluster.Run();
  EXPECT_EQ(w.Move("/a"), KafkaError::kNone);
  w.cluster.Run(std::chrono::seconds(10));
  EXPECT_EQ(w.Place(), "/a");
  EXPECT_TRUE(w.In("/b").empty());
}

TEST(DiskMoverTest, WithoutTheControllerTheLogStaysInUseWhereItIs) {
  World w;
  w.cluster.isr_mode = ReplicaCluster::IsrMode::kRefuse;
  w.Move("/b");
  w.cluster.Run(std::chrono::seconds(10));
  w.Write();
  EXPECT_EQ(w.Place(), "/a");
  w.cluster.isr_mode = ReplicaCluster::IsrMode::kCommit;
  w.cluster.Run(std::chrono::seconds(10));
  EXPECT_EQ(w.Place(), "/b");
  EXPECT_TRUE(w.HasAll());
}

TEST(DiskMoverTest, APowerCutAtAnyPointLosesNothingAndTheMoveGoesOn) {
  for (int64_t changes = 0;; ++changes) {
    World w;
    int64_t left = changes;
    w.files.set_hook([&left](Op, const std::string&) {
      return --left < 0 ? absl::DataLossError("no power") : absl::OkStatus();
    });
    w.Move("/b");
    w.cluster.Run();
    if (left >= 0) break;
    w.cluster.Crash(1, /*power=*/true);
    w.cluster.Restart(1);
    w.cluster.Run(std::chrono::seconds(8));
    ASSERT_TRUE(w.HasAll()) << changes;
    EXPECT_TRUE(changes < 10 || w.Place() == "/b") << changes;
    EXPECT_EQ(w.state().DirectoryOf(NodeId(1)), w.cluster.broker(1).disks.at(w.Place())) << changes;
  }
}

TEST(DiskMoverTest, AnyOneErrorLeavesAllRecordsInOnePlaceThatTheMetadataNames) {
  for (int64_t changes = 0;; ++changes) {
    World w;
    int64_t left = changes;
    w.files.set_hook([&left](Op op, const std::string&) {
      return left-- == 0 && op != Op::kSync ? absl::ResourceExhaustedError("full")
                                            : absl::OkStatus();
    });
    w.Move("/b");
    w.cluster.Run();
    if (left >= 0) break;
    w.cluster.Run(std::chrono::seconds(8));
    w.Write();
    ASSERT_TRUE(w.HasAll()) << changes;
    EXPECT_EQ(w.state().DirectoryOf(NodeId(1)), w.cluster.broker(1).disks.at(w.Place())) << changes;
    w.cluster.Crash(1, /*power=*/true);
    w.cluster.Restart(1);
    w.cluster.Run(std::chrono::seconds(8));
    ASSERT_TRUE(w.HasAll()) << changes;
  }
}

TEST(DiskMoverTest, AnOnlyCopyThatHasNotArrivedWaitsForItsOldDisk) {
  World w;
  w.cluster.broker(1).deaf = true;  // the metadata names /b, and the log stays in /a
  w.Move("/b");
  w.cluster.Run();
  ASSERT_EQ(w.state().DirectoryOf(NodeId(1)), TestUuid(902));
  const auto disks = w.cluster.broker(1).disks;
  w.cluster.broker(1).deaf = false;
  w.cluster.broker(1).disks.erase("/a");
  for (int start = 0; start < 2; ++start) {
    w.cluster.Crash(1);
    w.cluster.Restart(1);
    w.cluster.Run(std::chrono::seconds(3));
    EXPECT_TRUE(w.cluster.partition(1, w.id)->Is<replica::Offline>()) << start;
  }
  w.cluster.Crash(1);
  w.cluster.broker(1).disks = disks;
  w.cluster.Restart(1);
  EXPECT_TRUE(w.HasAll());
}

TEST(DiskMoverTest, WhatCannotBeDoneIsRefused) {
  World w;
  EXPECT_EQ(w.Move("/c"), KafkaError::kLogDirNotFound);
  ReplicaManagerOptions options;
  options.cordoned_directories = {"/a", "/b"};
  w.cluster.replicas(1).SetOptions(options);
  EXPECT_EQ(w.Move("/b"), KafkaError::kInvalidReplicaAssignment);
  EXPECT_EQ(w.Move("/a"), KafkaError::kNone) << "it is there";
  w.cluster.replicas(1).SetOptions({});
  w.id.partition = PartitionIndex(7);
  EXPECT_EQ(w.Move("/b"), KafkaError::kUnknownTopicOrPartition);
}

TEST(DiskMoverTest, AReplicaThatComesLaterGoesWhereItWasWanted) {
  World w({2});
  EXPECT_EQ(w.Move("/b"), KafkaError::kReplicaNotAvailable);
  w.cluster.Commit({testing::MoveRecord(w.id.topic_id, 0, {2, 1}, {1}, {})});
  w.cluster.Run(std::chrono::seconds(8));
  EXPECT_EQ(w.Place(), "/b");
  EXPECT_TRUE(w.HasAll());
}

TEST(DiskMoverTest, AReplicaStaysInUseWheneverItsTargetHangsAndMovesAfterItsReturn) {
  bool has_hung = true;
  for (int changes = 0; has_hung; ++changes) {
    SCOPED_TRACE(changes);
    World w;
    has_hung = false;
    int left = changes;
    // From the change of the metadata until the log is the target's.
    w.files.set_hook([&](Op, const std::string& path) {
      const Partition& partition = *w.cluster.partition(1, w.id);
      if (path.starts_with("/b") && partition.handle().job() == LogHandle::Job::kMove &&
          left-- == 0) {
        has_hung = true;
        w.cluster.loop().Post([&w] {
          w.cluster.replicas(1).directories().OnHangs("/b", absl::UnavailableError("it hangs"));
        });
      }
      return absl::OkStatus();
    });
    w.Move("/b");
    w.cluster.Run(std::chrono::seconds(5));
    w.files.set_hook(nullptr);
    EXPECT_EQ(w.Place(), has_hung ? "/a" : "/b");
    w.Write();
    w.cluster.replicas(1).directories().OnResponds("/b");
    w.cluster.Run(std::chrono::seconds(1));
    EXPECT_EQ(w.Move("/b"), KafkaError::kNone);
    w.cluster.Run(std::chrono::seconds(5));
    EXPECT_EQ(w.Place(), "/b");
    ASSERT_TRUE(w.HasAll());
  }
}

}  // namespace
}  // namespace quorate
