#include "metadata/kinds.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "metadata/cluster_time.h"
#include "metadata/features.h"
#include "metadata/replay.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders

MetadataImage ImageOf(const std::vector<std::string>& records) {
  MetadataImage image;
  for (const std::string& record : records) {
    EXPECT_TRUE(Replay(image.index(), record, &image, nullptr).ok());
  }
  return image;
}

TEST(KindsTest, TheNewestRecordOfAnEntryCounts) {
  const MetadataImage image =
      ImageOf({FeatureRecord("a", 1), FeatureRecord("b", 2), FeatureRecord("a", 3)});
  EXPECT_EQ(image.entries().size(), 2u);
  const auto entry = FindEntry(image, pb::MetadataRecord::kFeatureLevel, "a");
  ASSERT_TRUE(entry.has_value());
  EXPECT_EQ(entry->feature_level().level(), 3);
  EXPECT_EQ(image.hash(), ComputeHash(image));
}

TEST(KindsTest, ARecordCanRemoveItsEntry) {
  const MetadataImage image = ImageOf({FeatureRecord("a", 1), FeatureRecord("a", 0)});
  EXPECT_FALSE(FindEntry(image, pb::MetadataRecord::kFeatureLevel, "a").has_value());
  EXPECT_EQ(image.hash(), MetadataImage().hash());
  EXPECT_EQ(FeatureLevel(image, "a", 7), 7);
}

TEST(KindsTest, AnEntryNeedsAName) {
  MetadataImage image;
  const absl::Status status = Replay(LogIndex(0), FeatureRecord("", 1), &image, nullptr);
  EXPECT_EQ(status.code(), absl::StatusCode::kInvalidArgument);
  EXPECT_NE(status.message().find("feature_level"), std::string::npos) << status;
}

TEST(KindsTest, TheClustersTimeComesBackAsItWasWritten) {
  EXPECT_EQ(ClusterEraOf(MetadataImage()), ClusterEra());
  ClusterEra era{3, 5000, {}};
  era.jumps.Jump(1000, 4000);
  era.jumps.Jump(4500, 5000);
  const MetadataImage image = ImageOf({RecordOf(era).SerializeAsString()});
  EXPECT_EQ(ClusterEraOf(image), era);
}

// What has code of its own in replay.cc is no flat kind as well.
TEST(KindsTest, KindsWithRulesOfTheirOwnAreNotFlat) {
  for (auto record :
       {pb::MetadataRecord::kTopic, pb::MetadataRecord::kPartition, pb::MetadataRecord::kConfig,
        pb::MetadataRecord::kProducerIds, pb::MetadataRecord::RECORD_NOT_SET}) {
    EXPECT_EQ(FindKind(record), nullptr) << record;
  }
}

}  // namespace
}  // namespace quorate
