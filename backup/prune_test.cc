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

}  // namespace
}  // namespace quorate
