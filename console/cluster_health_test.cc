#include "console/cluster_health.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "metadata/image_loader.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

using testing::IsrRecord;
using testing::PartitionRecord;
using testing::TestUuid;
using Counts = ClusterHealth::Counts;

const Uuid kOrders = TestUuid(1);

class ClusterHealthTest : public ::testing::Test {
 protected:
  ClusterHealthTest() {
    Add({testing::RegisterRecord(1, 0), testing::TopicRecord("orders", kOrders),
         PartitionRecord(kOrders, 0, {1, 2, 3}), PartitionRecord(kOrders, 1, {2, 3, 1})});
  }

  // All that was added, as an image whose delta names `partitions` of orders.
  void Add(const std::vector<std::string>& records, const std::vector<int>& partitions = {}) {
    records_.insert(records_.end(), records.begin(), records.end());
    const auto image = std::make_shared<const MetadataImage>(testing::ImageOf(records_));
    MetadataDelta delta = WholeAsDelta(*image);
    if (!partitions.empty()) {
      delta = {};
      for (const int one : partitions) delta.partitions.insert({kOrders, PartitionIndex(one)});
    }
    health.Follow(image, delta, now);
  }

  std::vector<std::string> records_;
  MonoTime now{std::chrono::seconds(1)};
  ClusterHealth health{NodeId(1), {}};
};

TEST_F(ClusterHealthTest, CountsWhatIsLedHereAndEverywhere) {
  EXPECT_EQ(health.all(), (Counts{.partitions = 2}));
  EXPECT_EQ(health.led_here(), (Counts{.partitions = 1}));
  EXPECT_EQ(health.replicas_here(), 2);
  EXPECT_TRUE(health.troubled().empty());
}

TEST_F(ClusterHealthTest, FollowsAPartitionDownAndUp) {
  Add({IsrRecord(kOrders, 0, {1})}, {0});
  EXPECT_EQ(health.all(), (Counts{.partitions = 2, .at_min_isr = 1, .under_replicated = 1}));
  now = now + std::chrono::seconds(5);
  Add({IsrRecord(kOrders, 0, {1}, -1)}, {0});
  EXPECT_EQ(health.all().offline, 1);
  EXPECT_EQ(health.led_here().partitions, 0);
  const ClusterHealth::Trouble& trouble = health.troubled().at({kOrders, PartitionIndex(0)});
  EXPECT_TRUE(trouble.health.offline);
  EXPECT_EQ(trouble.since, MonoTime(std::chrono::seconds(1)));
  Add({IsrRecord(kOrders, 0, {1, 2, 3}, 1)}, {0});
  EXPECT_EQ(health.all(), (Counts{.partitions = 2}));
  EXPECT_TRUE(health.troubled().empty());
}

TEST_F(ClusterHealthTest, ASettingCanPutPartitionsUnderTheMinimum) {
  Add({IsrRecord(kOrders, 0, {1, 2})}, {0});
  EXPECT_EQ(health.all().under_min_isr, 0);
  records_.push_back(testing::TopicConfigRecord("orders", "min.insync.replicas", "3"));
  const auto image = std::make_shared<const MetadataImage>(testing::ImageOf(records_));
  MetadataDelta delta;
  delta.configs.insert({ConfigResourceType::kTopic, "orders"});
  health.Follow(image, delta, now);
  EXPECT_EQ(health.all(),
            (Counts{.partitions = 2, .under_min_isr = 1, .at_min_isr = 1, .under_replicated = 1}));
}

TEST_F(ClusterHealthTest, ADeletedTopicLeavesNothing) {
  Add({IsrRecord(kOrders, 0, {1})}, {0});
  records_.push_back(testing::RemoveTopicRecord(kOrders));
  MetadataDelta delta;
  delta.topics_deleted.insert(kOrders);
  health.Follow(std::make_shared<const MetadataImage>(testing::ImageOf(records_)), delta, now);
  EXPECT_EQ(health.all(), Counts());
  EXPECT_EQ(health.replicas_here(), 0);
  EXPECT_TRUE(health.troubled().empty());
}

}  // namespace
}  // namespace quorate
