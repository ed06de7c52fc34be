#include "console/sync_probe.h"

#include <gtest/gtest.h>

#include <memory>

#include "metadata/image_records.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

// Broker 2 of three, which share two partitions.
class SyncProbeTest : public ::testing::Test {
 protected:
  void Add(const std::vector<std::string>& more) {
    records.insert(records.end(), more.begin(), more.end());
    const auto image = std::make_shared<const MetadataImage>(testing::ImageOf(records));
    health.Follow(image, DeltaBetween(health.image(), *image), now);
  }
  bool PassesWith(int64_t bytes) {
    now = now + SyncProbe::kMeasureInterval;
    return probe.Judge({{.id = {topic, PartitionIndex(0)}, .bytes = bytes}}, now).ok;
  }

  const Uuid topic = testing::TestUuid(1);
  std::vector<std::string> records = {testing::RegisterRecord(1, 0),
                                      testing::RegisterRecord(2, 1),
                                      testing::RegisterRecord(3, 2),
                                      testing::TopicRecord("t", topic),
                                      testing::PartitionRecord(topic, 0, {1, 2, 3}),
                                      testing::PartitionRecord(topic, 1, {2, 1, 3})};
  MonoTime now;
  ClusterHealth health{NodeId(2), {}};
  SyncProbe probe{&health};
};

TEST_F(SyncProbeTest, ALaggingReplicaCountsForAsLongAsItAdvances) {
  Add({testing::IsrRecord(topic, 1, {2, 1})});
  EXPECT_TRUE(PassesWith(0));
  Add({testing::IsrRecord(topic, 0, {1, 3})});
  for (int64_t bytes = 1; bytes <= 30; ++bytes) EXPECT_FALSE(PassesWith(bytes));
  for (int i = 1; i < 10; ++i) EXPECT_FALSE(PassesWith(30));
  EXPECT_TRUE(PassesWith(30));
  EXPECT_FALSE(PassesWith(31));
}

TEST_F(SyncProbeTest, AStuckReplicaCountsWhileAnotherRestartWouldBlockWrites) {
  Add({testing::TopicConfigRecord("t", "min.insync.replicas", "2"),
       testing::IsrRecord(topic, 0, {1, 3})});
  for (int i = 0; i < 100; ++i) EXPECT_FALSE(PassesWith(30));
  Add({testing::TopicConfigRecord("t", "min.insync.replicas", "1")});
  EXPECT_TRUE(PassesWith(30));
}

TEST_F(SyncProbeTest, OneBrokerPassesIfAllLag) {
  Add({testing::IsrRecord(topic, 0, {1}), testing::IsrRecord(topic, 1, {2})});
  EXPECT_FALSE(PassesWith(1));
  ClusterHealth first(NodeId(1), {});
  first.Follow(health.image(), DeltaBetween(first.image(), *health.image()), now);
  EXPECT_TRUE(SyncProbe(&first).Judge({}, now).ok);
}

}  // namespace
}  // namespace quorate
