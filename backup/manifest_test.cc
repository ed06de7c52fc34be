#include "backup/manifest.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "backup/testing/sample_backup.h"

namespace quorate {
namespace {

using ManifestTest = SampleBackupTest;

TEST_F(ManifestTest, NamesSizesAndOffsetsAreValidated) {
  const pb::BackupManifest good =
      *repository_->Read(*WriteBackupOf(SampleSource({0, 1}, 2), NewWriter().get()));
  const std::vector<void (*)(pb::BackupPartition&)> changes = {
      [](auto& one) { one.set_topic("../t"); },
      [](auto& one) { one.set_topic("__cluster_metadata"); },
      [](auto& one) { one.set_topic_id("short"); },
      [](auto& one) { one.set_partition(-1); },
      [](auto& one) { one.set_end(3); },
      [](auto& one) { one.mutable_chunks(0)->set_sha256("short"); },
      [](auto& one) { one.mutable_chunks(0)->set_size_bytes(INT64_MAX); },
      [](auto& one) { one.mutable_chunks(0)->set_first_offset(1); }};
  for (const auto change : changes) {
    pb::BackupManifest bad = good;
    change(*bad.mutable_partitions(0));
    EXPECT_TRUE(absl::IsDataLoss(DecodeManifest(EncodeManifest(bad)).status()));
  }
}

TEST_F(ManifestTest, AClusterIsKnownByItsDirectoriesAndItsMetadataLog) {
  const auto of = [](const std::string& directory, uint64_t first_batch, int64_t index) {
    pb::BackupManifest manifest;
    manifest.add_log_directory_ids(directory);
    manifest.set_first_batch(first_batch);
    manifest.set_metadata_index(index);
    return manifest;
  };
  EXPECT_TRUE(AreOfOneCluster(of("a", 7, 10), of("a", 7, 20)));
  EXPECT_FALSE(AreOfOneCluster(of("a", 7, 10), of("b", 7, 20)));
  EXPECT_FALSE(AreOfOneCluster(of("a", 7, 10), of("a", 8, 20)));
  // Backups of 0.3.0 do not name the log.
  EXPECT_TRUE(AreOfOneCluster(of("a", 0, 10), of("a", 0, 20)));
  EXPECT_FALSE(AreOfOneCluster(of("a", 0, 10), of("a", 8, 20)));
  EXPECT_TRUE(MayBeOfOneCluster(of("a", 0, 10), of("a", 8, 20)));
  EXPECT_FALSE(MayBeOfOneCluster(of("a", 0, 10), of("a", 8, 5)));
}

TEST_F(ManifestTest, ALaterBackupIsTheNewestEvenIfTheClockWentBack) {
  RestoreSource source = SampleSource({0}, 1);
  ASSERT_TRUE(WriteBackupOf(source, NewWriter().get()).ok());
  source.manifest.set_time_ms(1);
  const std::string later = *WriteBackupOf(source, NewWriter().get());
  EXPECT_EQ(*repository_->Find(""), later);
}

}  // namespace
}  // namespace quorate
