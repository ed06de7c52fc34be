#include "node/threads/pool_width.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

TEST(PoolWidthTest, FollowsTheSlowestRecentSync) {
  PoolWidth pool(1 << 20);
  const MonoTime start;
  EXPECT_FALSE(pool.NoteSync(Millis(40), start));
  EXPECT_EQ(pool.width(), BlockingPool::kUsualWidth);
  EXPECT_TRUE(pool.NoteSync(Millis(300), start));
  EXPECT_EQ(pool.width(), 20);
  EXPECT_FALSE(pool.NoteSync(Millis(1), start + PoolWidth::kMemory - Millis(1)));
  EXPECT_EQ(pool.width(), 20);
  EXPECT_TRUE(pool.NoteSync(Millis(1), start + PoolWidth::kMemory));
  EXPECT_EQ(pool.width(), BlockingPool::kUsualWidth);
}

TEST(PoolWidthTest, StaysWithinItsBoundAndTheFileLimit) {
  for (const auto& [limit, width] : {std::pair(1 << 20, PoolWidth::kMost), {512, 32}, {50, 4}}) {
    PoolWidth pool(limit);
    pool.NoteSync(Millis(60'000), MonoTime());
    EXPECT_EQ(pool.width(), width) << limit;
  }
}

}  // namespace
}  // namespace quorate
