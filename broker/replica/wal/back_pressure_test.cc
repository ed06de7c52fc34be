// A write-ahead log whose disk is slower than its producers.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <initializer_list>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/fault_point.h"
#include "broker/replica/testing/replica_cluster.h"
#include "broker/replica/wal/write_ahead_log.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/levels.h"

namespace quorate::testing {
namespace {

// All appends use the WAL, whose generations after the first are full at 64 KB. Broker 1's
// checkpoints are held up.
class WalBackPressureTest : public ::testing::Test, private FaultDecider {
 protected:
  using Op = MemoryFileSystem::Op;
  static constexpr int kLogs = 12;

  WalBackPressureTest() : cluster_(2) { SetFaultDecider(this); }
  ~WalBackPressureTest() override { SetFaultDecider(nullptr); }

  void Start(std::initializer_list<int> replicas) {
    leader_ = *replicas.begin();
    cluster_.broker(1).has_writers = true;
    cluster_.Crash(1);
    cluster_.Restart(1);
    cluster_.Commit({FeatureRecord(std::string(kMetadataLevelFeature), kWalLevel)});
    for (int i = 0; i < kLogs; ++i)
      ids_.push_back(cluster_.MakeTopic("t" + std::to_string(i), replicas));
    cluster_.Run();
    checkpoints().hold = true;
    ProduceToAll(1);
    ASSERT_EQ(Unacknowledged(), 0);
    cluster_.Run(3 * WriteAheadLog::kIdleAfter);
    ASSERT_FALSE(checkpoints().held.empty());
    cluster_.broker(1).files.set_hook([this](Op op, const std::string& path) {
      if (op == Op::kSync && path.ends_with(".log")) ++segment_syncs_;
      const bool fails = op == Op::kWrite && path.find(failing_path_) != std::string::npos;
      return fails ? failure_ : absl::OkStatus();
    });
  }
  void ProduceToAll(size_t bytes) {
    for (const TopicPartition& id : ids_)
      produced_.push_back(cluster_.Produce(leader_, id, std::string(bytes, 'x')));
    cluster_.Run();
  }
  void Overfill() {
    for (int round = 0; round < 3; ++round) ProduceToAll(10'000);
  }
  int64_t Unacknowledged() const {
    return std::ranges::count_if(
        produced_, [](const auto& one) { return !one->outcome || !one->outcome->status.ok(); });
  }
  TestPool& checkpoints() { return cluster_.broker(1).writer_threads.at("/data checkpoints"); }

  ReplicaCluster cluster_;
  std::vector<TopicPartition> ids_;
  bool fills_soon_ = true;
  int segment_syncs_ = 0;
  std::string failing_path_;
  absl::Status failure_;

 private:
  bool Fires(const FaultPoint& point, double) override {
    return (fills_soon_ && point.name == "wal.fills_soon") || point.name == "wal.always";
  }
  void Reached(const FaultPoint&) override {}

  int leader_ = 1;
  std::vector<std::shared_ptr<ReplicaCluster::Produced>> produced_;
};

TEST_F(WalBackPressureTest, ProducersWaitForTheCheckpointAndNoLogSyncsItself) {
  Start({1});
  Overfill();
  EXPECT_EQ(Unacknowledged(), 3 * kLogs - 7) << "seven appends fill the generation";
  EXPECT_EQ(segment_syncs_, 0);
  const PartitionPositions last = cluster_.Positions(1, ids_.back());
  EXPECT_EQ(last.end_offset, last.high_watermark) << "they wait before the log's queue";
  checkpoints().Release();
  cluster_.Run();
  EXPECT_EQ(Unacknowledged(), 0);
}

TEST_F(WalBackPressureTest, AFollowerStopsFetching) {
  Start({2, 1});
  Overfill();
  EXPECT_GE(Unacknowledged(), 2 * kLogs);
  EXPECT_EQ(segment_syncs_, 0);
  checkpoints().Release();
  cluster_.Run(Millis(500));
  EXPECT_EQ(Unacknowledged(), 0);
}

TEST_F(WalBackPressureTest, ACheckpointThatIsBehindRunsMoreFlushesAtOnce) {
  Start({1});
  Overfill();
  ASSERT_LT(checkpoints().held.size(), size_t{kLogs});
  cluster_.Run(WriteAheadLog::kIdleAfter);
  EXPECT_EQ(checkpoints().held.size(), size_t{kLogs} + 1) << "with one sweep of the tails";
}

TEST_F(WalBackPressureTest, NobodyWaitsForAWalThatLacksSpaceForItsRelease) {
  Start({1});
  Overfill();
  failing_path_ = kWalStateName;
  failure_ = absl::ResourceExhaustedError("no space");
  checkpoints().Release();
  cluster_.Run();
  Overfill();
  EXPECT_EQ(Unacknowledged(), 0);
}

TEST_F(WalBackPressureTest, TopicsThatDoNotUseItGoOn) {
  Start({1});
  const TopicPartition other = cluster_.MakeTopic("other", {1}, {{"quorate.durability", "os"}});
  const TopicPartition internal = cluster_.MakeTopic("__share_group_state", {1});
  cluster_.Run();
  Overfill();
  for (const TopicPartition& id : {other, internal}) {
    const auto produced = cluster_.Produce(1, id, "v");
    cluster_.Run();
    EXPECT_TRUE(produced->outcome && produced->outcome->status.ok());
  }
}

TEST_F(WalBackPressureTest, ASlowSyncBoundsTheGroupsInMemory) {
  Start({1});
  checkpoints().Release();
  fills_soon_ = false;
  cluster_.Run(4 * WriteAheadLog::kIdleAfter);
  ProduceToAll(1);
  cluster_.Run(4 * WriteAheadLog::kIdleAfter);
  ProduceToAll(1);
  cluster_.broker(1).pool->hold = true;
  const Offset before = cluster_.Positions(1, ids_.back()).end_offset;
  constexpr int64_t kBytes = 200'000;
  for (int round = 0; round < 15; ++round) ProduceToAll(kBytes);
  EXPECT_LE(cluster_.Positions(1, ids_.back()).end_offset - before,
            WriteAheadLog::kMaxUnsyncedBytes / (kLogs * kBytes) + 1);
  cluster_.broker(1).pool->Release();
  cluster_.Run();
  EXPECT_EQ(Unacknowledged(), 0);
}

}  // namespace
}  // namespace quorate::testing
