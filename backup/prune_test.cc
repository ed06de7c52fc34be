#include "backup/prune.h"

#include <gtest/gtest.h>

#include "backup/testing/sample_backup.h"
#include "backup/verify.h"

namespace quorate {
namespace {

using PruneTest = SampleBackupTest;

TEST_F(PruneTest, EitherRuleKeepsABackupAndTheNewestStays) {
  for (const int64_t n : {1, 2, 3}) {
    RestoreSource source = SampleSource({n}, n + 1);
    source.manifest.set_time_ms(n * 1000);
    ASSERT_TRUE(WriteBackupOf(source, NewWriter().get()).ok());
  }
  EXPECT_EQ(PruneBackups(*repository_, {.keep = 1, .keep_since = 2000, .dry_run = true})->kept, 2);
  EXPECT_EQ(PruneBackups(*repository_, {.keep = 3, .keep_since = 2000})->kept, 3);
  EXPECT_EQ(PruneBackups(*repository_, {.keep_since = 9000})->chunks, 2);
  const auto verified = VerifyBackups(*repository_, *repository_->Names(), false, nullptr);
  EXPECT_EQ(verified->chunks, 2);
  EXPECT_TRUE(verified->problems.empty());
}

// These backups have no log directories, so each is of another cluster than the one before.
TEST_F(PruneTest, TheLastBackupWithRecordsThatARestoreLeftOutStays) {
  const auto write = [this](const std::vector<int64_t>& offsets) {
    RestoreSource source = SampleSource(offsets, offsets.back() + 1);
    source.manifest.mutable_partitions(0)->set_log_start(offsets.front());
    return BackupIdOf(WriteBackupOf(source, NewWriter().get()).value());
  };
  write({0});
  const std::string complete = write({0, 1});
  write({2});
  write({2, 3});
  for (int run = 0; run < 2; ++run) {
    const auto pruned = PruneBackups(*repository_, {});
    EXPECT_EQ(pruned->kept, 2);
    EXPECT_EQ(pruned->last_complete, (std::map<std::string, std::string>{{complete, "t-0"}}));
  }
  EXPECT_TRUE(VerifyBackups(*repository_, *repository_->Names(), false, nullptr)->problems.empty());
  EXPECT_EQ(PruneBackups(*repository_, {.keeps_complete = false, .dry_run = true})->kept, 1);
}

}  // namespace
}  // namespace quorate
