#include "storage/warm_bytes.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

constexpr MonoTime kNow{Millis(1)};

TEST(WarmBytesTest, ANoteCountsForItsBytesAndForAWhile) {
  WarmBytes warm;
  EXPECT_FALSE(warm.HasIndexes(kNow));
  warm.Note({10, 20}, kNow);
  warm.NoteIndexes(kNow);
  const MonoTime last = kNow + WarmBytes::kTrust - Micros(1);
  EXPECT_EQ(warm.EndFrom(9, last), 9);
  EXPECT_EQ(warm.EndFrom(10, last), 20);
  EXPECT_EQ(warm.EndFrom(21, last), 21);
  EXPECT_EQ(warm.EndFrom(10, last + Micros(1)), 10);
  EXPECT_TRUE(warm.HasIndexes(last + Micros(1)));
  EXPECT_FALSE(warm.HasIndexes(kNow + WarmBytes::kIndexTrust));
}

TEST(WarmBytesTest, TheOldestOfTooManyNotesGoes) {
  WarmBytes warm;
  for (int64_t i = 0; i <= int64_t{WarmBytes::kMostRanges}; ++i)
    warm.Note({10 * i, 10 * i + 5}, kNow);
  EXPECT_EQ(warm.EndFrom(0, kNow), 0);
  EXPECT_EQ(warm.EndFrom(10, kNow), 15);
}

}  // namespace
}  // namespace quorate
