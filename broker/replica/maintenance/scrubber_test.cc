// Damage that nobody reads is found, and mended by another replica (scenario G21).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/replica/testing/replica_cluster.h"

namespace quorate::testing {
namespace {

using ::testing::IsEmpty;

constexpr char kFile[] = "/data/t-0/00000000000000000000.log";
constexpr Micros kInterval = std::chrono::seconds(10);

class ScrubberTest : public ::testing::Test {
 protected:
  explicit ScrubberTest(Micros interval = kInterval) : cluster_(3, interval) {}

  // Eight batches of one record on all replicas, the first of which leads.
  void MakeTopic(std::initializer_list<int> replicas) {
    id_ = cluster_.MakeTopic("t", replicas);
    for (int i = 0; i < 8; ++i) cluster_.Produce(*replicas.begin(), id_, std::string(20, 'a'));
    cluster_.Run();
    whole_ = FileOf(*replicas.begin());
    for (const int broker : replicas) ASSERT_EQ(FileOf(broker), whole_);
  }
  std::string FileOf(int broker) { return *cluster_.broker(broker).files.ReadFile(kFile); }
  // The byte at a quarter, say, of the file.
  void Damage(int broker, double where) {
    const auto at = static_cast<size_t>(where * static_cast<double>(whole_.size()));
    cluster_.broker(broker).files.CorruptByte(kFile, static_cast<int64_t>(at),
                                              static_cast<char>(whole_[at] ^ 1));
  }
  BrokerReadings Stats(int broker) { return cluster_.readings(broker); }

  ReplicaCluster cluster_;
  TopicPartition id_;
  std::string whole_;
};

TEST_F(ScrubberTest, AllIsReadBackOnceInTheInterval) {
  MakeTopic({1, 2});
  cluster_.Run(2 * kInterval);
  for (const int broker : {1, 2}) {
    EXPECT_GE(Stats(broker).scrubbed_bytes, static_cast<int64_t>(whole_.size()));
    EXPECT_EQ(Stats(broker).damaged_places, 0);
  }
}

TEST_F(ScrubberTest, AFollowerIsMendedByItsLeader) {
  MakeTopic({1, 2});
  Damage(2, 0.25);
  cluster_.Run(2 * kInterval);
  EXPECT_EQ(FileOf(2), whole_);
  EXPECT_EQ(Stats(2).damaged_places, 1);
  EXPECT_EQ(Stats(2).mended_places, 1);
  EXPECT_THAT(cluster_.proposals, IsEmpty()) << "nobody else notices";
}

TEST_F(ScrubberTest, AFailedSyncOfRepairedBatchesFailsTheDirectory) {
  id_ = cluster_.MakeTopic("t", {1, 2}, {{"segment.ms", "30"}});
  for (int i = 0; i < 4; ++i) {
    cluster_.Produce(1, id_, std::string(20, 'a'));
    cluster_.Run();
  }
  ASSERT_GT(cluster_.partition(2, id_)->log()->segment_count(), 1);
  whole_ = FileOf(1);
  Damage(2, 0.9);
  cluster_.broker(2).files.set_hook([](MemoryFileSystem::Op op, const std::string& path) {
    const bool fails = op == MemoryFileSystem::Op::kSync && path == kFile;
    return fails ? absl::DataLossError("EIO") : absl::OkStatus();
  });
  cluster_.Run(2 * kInterval);
  EXPECT_THAT(cluster_.broker(2).failed_directories, ::testing::ElementsAre("/data"));
  EXPECT_EQ(Stats(2).mended_places, 0);
}

TEST_F(ScrubberTest, ALeaderIsMendedByAFollowerAndLeadsOn) {
  MakeTopic({1, 2, 3});
  Damage(1, 0.55);
  cluster_.Run(2 * kInterval);
  EXPECT_EQ(FileOf(1), whole_);
  EXPECT_TRUE(cluster_.partition(1, id_)->Is<replica::Leading>());
  EXPECT_THAT(cluster_.proposals, IsEmpty());
}

TEST_F(ScrubberTest, TwoReplicasWithDamageMendEachOther) {
  MakeTopic({1, 2});
  Damage(1, 0.2);
  Damage(2, 0.7);
  cluster_.Run(3 * kInterval);
  EXPECT_EQ(FileOf(1), whole_);
  EXPECT_EQ(FileOf(2), whole_);
}

TEST_F(ScrubberTest, WhoIsDamagedInTheSamePlaceIsNoHelp) {
  MakeTopic({1, 2, 3});
  Damage(1, 0.55);
  Damage(2, 0.55);
  cluster_.Run(4 * kInterval);
  for (const int broker : {1, 2, 3}) EXPECT_EQ(FileOf(broker), whole_) << broker;
  EXPECT_THAT(cluster_.proposals, IsEmpty()) << "what the scrubbers ask for makes nobody give up";
}

TEST_F(ScrubberTest, ALogThatGrowsKeepsNoOtherOneFromItsTurn) {
  MakeTopic({1, 2});
  const TopicPartition growing = cluster_.MakeTopic("u", {1, 2});
  const TopicPartition growing_too = cluster_.MakeTopic("a", {1, 2});
  Damage(2, 0.25);
  for (Micros time{0}; time < 3 * kInterval; time += std::chrono::milliseconds(50)) {
    cluster_.Produce(1, growing, "b");
    cluster_.Produce(1, growing_too, "b");
    cluster_.Run();
  }
  EXPECT_EQ(FileOf(2), whole_);
}

TEST_F(ScrubberTest, WithoutAnotherReplicaTheDamageStaysAndIsTold) {
  MakeTopic({1});
  Damage(1, 0.55);
  const std::string damaged = FileOf(1);
  cluster_.Run(2 * kInterval);
  EXPECT_EQ(FileOf(1), damaged);
  EXPECT_GE(Stats(1).damaged_places, 1);
  EXPECT_EQ(Stats(1).mended_places, 0);
  const auto produced = cluster_.Produce(1, id_, "b");
  cluster_.Run();
  ASSERT_TRUE(produced->outcome.has_value());
  EXPECT_TRUE(produced->outcome->status.ok()) << "the rest goes on";
}

class NoScrubberTest : public ScrubberTest {
 protected:
  NoScrubberTest() : ScrubberTest(Micros(0)) {}
};

TEST_F(NoScrubberTest, AnIntervalOfZeroMeansNever) {
  MakeTopic({1, 2});
  cluster_.Run(std::chrono::hours(1));
  EXPECT_EQ(Stats(1).scrubbed_bytes, 0);
}

}  // namespace
}  // namespace quorate::testing
