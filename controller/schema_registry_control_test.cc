#include "controller/schema_registry_control.h"

#include <gtest/gtest.h>

#include "metadata/levels.h"
#include "metadata/schema_registry.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

class SchemaRegistryControlTest : public ::testing::Test {
 protected:
  SchemaRegistryControlTest() {
    EXPECT_TRUE(changes_.RequireLevel(kSchemaRegistryLevel, QuorumStatus()).ok());
    Add(testing::TopicRecord("_schemas", topic_));
    Add(testing::PartitionRecord(topic_, 0, {1, 2}));
  }
  void Add(const std::string& bytes) {
    pb::MetadataRecord record;
    ASSERT_TRUE(record.ParseFromString(bytes));
    changes_.Add(record);
  }
  absl::Status Claim() { return ClaimSchemasTopic(3, nullptr, &changes_); }
  void CompactAndClaim() {
    Add(testing::TopicConfigRecord("_schemas", "cleanup.policy", "compact"));
    ASSERT_TRUE(Claim().ok());
  }
  SchemaIdRange Reserve(int64_t next_id) {
    EXPECT_TRUE(ReserveSchemaIds(next_id, &random_, &changes_).ok());
    return ReservedSchemaIds(changes_.image());
  }
  void Restore() {
    pb::MetadataRecord record;
    *record.mutable_schema_registry() = SchemaRegistryOf(changes_.image());
    record.mutable_schema_registry()->set_is_restored(true);
    changes_.Add(record);
  }

  const Uuid topic_ = testing::TestUuid(1);
  SeededRandom random_{1};
  ChangeSet changes_{MetadataImage(), LogIndex(0)};
};

TEST_F(SchemaRegistryControlTest, OnlyACompactedTopicOfOnePartitionIsClaimed) {
  EXPECT_FALSE(Claim().ok());
  CompactAndClaim();
  EXPECT_TRUE(IsOwnedByRegistry(changes_.image(), "_schemas"));
  ReleaseSchemasTopic(&changes_);
  EXPECT_FALSE(IsOwnedByRegistry(changes_.image(), "_schemas"));
  EXPECT_FALSE(ReserveSchemaIds(1, &random_, &changes_).ok());
  Add(testing::PartitionRecord(topic_, 1, {1}));
  EXPECT_FALSE(Claim().ok());
}

TEST_F(SchemaRegistryControlTest, IdsAreReservedInBlocksWithoutGaps) {
  CompactAndClaim();
  EXPECT_EQ(Reserve(1), (SchemaIdRange{0, 1001}));
  EXPECT_EQ(Reserve(7), (SchemaIdRange{0, 1001}));
  EXPECT_EQ(Reserve(1001), (SchemaIdRange{0, 2001}));
}

TEST_F(SchemaRegistryControlTest, OnlyAClaimAfterAReleaseSkipsTheRestOfTheBlock) {
  CompactAndClaim();
  Reserve(1);
  CompactAndClaim();
  EXPECT_EQ(Reserve(2), (SchemaIdRange{0, 1001}));
  ReleaseSchemasTopic(&changes_);
  CompactAndClaim();
  EXPECT_EQ(Reserve(2), (SchemaIdRange{1001, 2001}));
}

TEST_F(SchemaRegistryControlTest, AnUncleanElectionSkipsTheRestOfTheBlock) {
  CompactAndClaim();
  Reserve(1);
  pb::MetadataRecord record;
  record.mutable_partition_change()->set_topic_id(topic_.ToBytes());
  record.mutable_partition_change()->set_leader(2);
  record.mutable_partition_change()->mutable_recovery()->set_unclean_epoch(1);
  changes_.Add(record);
  EXPECT_EQ(ReservedSchemaIds(changes_.image()), SchemaIdRange());
  EXPECT_EQ(Reserve(3), (SchemaIdRange{1001, 2001}));
}

TEST_F(SchemaRegistryControlTest, ARestoreAndARescueLeapOnce) {
  CompactAndClaim();
  Reserve(1);
  Restore();
  EXPECT_EQ(ReservedSchemaIds(changes_.image()), SchemaIdRange());
  const SchemaIdRange restored = Reserve(3);
  EXPECT_GE(restored.begin, 1001 + kSchemaIdsSkipped);
  EXPECT_EQ(Reserve(3), restored);
  ChangeSet rescued(changes_.image(), LogIndex(kIndexesSkippedByRescue));
  ASSERT_TRUE(ReserveSchemaIds(3, &random_, &rescued).ok());
  EXPECT_GE(SchemaRegistryOf(rescued.image()).first_id(), restored.end + kSchemaIdsSkipped);
}

TEST_F(SchemaRegistryControlTest, ALeapLeavesIdsOver) {
  CompactAndClaim();
  Reserve(INT32_MAX - 100'000);
  Restore();
  EXPECT_LT(Reserve(1).end, INT32_MAX);
}

}  // namespace
}  // namespace quorate
