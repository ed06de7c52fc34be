#include "history/metadata_state.h"

#include <gtest/gtest.h>

#include "history/testing/written_log.h"
#include "metadata/testing/records.h"
#include "metadata/users.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders

const Uuid kA = TestUuid(1);

// A log of batches of one or two records each, of which a directory holds some.
class MetadataStateTest : public ::testing::Test {
 protected:
  MetadataStateTest() {
    log_.Add({RegisterRecord(1, 0)}, 1000);
    log_.Add({TopicRecord("a", kA), PartitionRecord(kA, 0, {1})}, 1000);
    log_.Add({TopicConfigRecord("a", "k", "v")}, 1000);
    log_.Add({FeatureRecord("f", 2)}, 1000);
  }
  absl::StatusOr<MetadataImage> At(int64_t index) {
    return StateAt(&files_, "/m", index < 0 ? std::nullopt : std::optional(LogIndex(index)));
  }

  MemoryFileSystem files_;
  WrittenLog log_{&files_, "/m/__cluster_metadata-0"};
};

TEST_F(MetadataStateTest, WithoutASnapshotTheLogAloneTells) {
  log_.Write(0);
  EXPECT_EQ(At(3)->hash(), log_.ImageAfter(2).hash());
  EXPECT_EQ(At(-1)->hash(), log_.ImageAfter(4).hash());
  EXPECT_EQ(At(0)->hash(), MetadataImage().hash());
  // A batch that holds the index does not count.
  EXPECT_EQ(At(2)->index(), LogIndex(1));
}

TEST_F(MetadataStateTest, ASnapshotAndTheLogBehindItTell) {
  log_.Write(2);
  log_.WriteSnapshot(2);
  EXPECT_EQ(At(3)->hash(), log_.ImageAfter(2).hash());
  EXPECT_EQ(At(4)->hash(), log_.ImageAfter(3).hash());
  EXPECT_EQ(At(-1)->hash(), log_.ImageAfter(4).hash());
}

TEST_F(MetadataStateTest, TheStateHasNoSecrets) {
  const auto alice = [](char key) {
    return RecordOf("alice", ScramMechanism::kSha256,
                    ScramCredential{std::string(8, key), std::string(8, key), "", 4096})
        .SerializeAsString();
  };
  log_.Add({alice('K')}, 1000);
  log_.Add({alice('L')}, 1000);
  log_.Write(0);
  const std::string before = At(6)->hash().ToString();
  EXPECT_NE(before, log_.ImageAfter(5).hash().ToString());
  EXPECT_EQ(At(7)->hash().ToString(), before);  // of another password
  EXPECT_EQ(FindCredential(*At(7), "alice", ScramMechanism::kSha256)->salt, std::string(8, '\0'));
  log_.WriteSnapshot(5);
  EXPECT_EQ(At(6)->hash().ToString(), before);
}

TEST_F(MetadataStateTest, AnIndexBeforeTheOldestSnapshotIsRefusedWithWhatThereIs) {
  log_.Write(2);
  log_.WriteSnapshot(2);
  const absl::Status status = At(1).status();
  EXPECT_EQ(status.code(), absl::StatusCode::kOutOfRange);
  EXPECT_NE(status.message().find("the state at offset 1 cannot be shown: the log starts at 3"),
            std::string::npos)
      << status;
  EXPECT_EQ(At(99).status().code(), absl::StatusCode::kOutOfRange);
}

TEST_F(MetadataStateTest, ADamagedSnapshotIsListedAndNotUsed) {
  log_.Write(0);
  const std::string path = log_.WriteSnapshot(3);
  log_.WriteSnapshot(2);
  files_.CorruptByte(path, 100, '\x7f');
  const auto snapshots = ListSnapshots(&files_, "/m");
  ASSERT_TRUE(snapshots.ok());
  ASSERT_EQ(snapshots->size(), 2u);
  EXPECT_TRUE((*snapshots)[0].state.ok());
  EXPECT_EQ((*snapshots)[0].records, 3);
  EXPECT_EQ((*snapshots)[1].id.end, LogIndex(4));
  EXPECT_TRUE(absl::IsDataLoss((*snapshots)[1].state));
  EXPECT_EQ(At(-1)->hash(), log_.ImageAfter(4).hash());
}

TEST_F(MetadataStateTest, ALogThatDoesNotContinueTheSnapshotIsDamage) {
  log_.Write(3);
  log_.WriteSnapshot(2);
  EXPECT_TRUE(absl::IsDataLoss(At(-1).status()));
}

}  // namespace
}  // namespace quorate
