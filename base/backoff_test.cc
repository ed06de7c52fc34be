#include "base/backoff.h"

#include <gtest/gtest.h>

#include <set>

#include "base/random.h"

namespace quorate {
namespace {

TEST(BackoffTest, DoublesUpToTheLimit) {
  const Backoff backoff{Millis(10), Millis(50)};
  EXPECT_EQ(backoff.After(1), Millis(10));
  EXPECT_EQ(backoff.After(3), Millis(40));
  EXPECT_EQ(backoff.After(4), Millis(50));
  EXPECT_EQ(backoff.After(INT64_MAX), Millis(50));
}

TEST(BackoffTest, TakesAnyLimitsThatASettingCanHave) {
  EXPECT_EQ((Backoff{Millis(80), Millis(50)}.After(1)), Millis(50));
  EXPECT_EQ((Backoff{Millis(0), Millis(50)}.After(INT64_MAX)), Millis(0));
  EXPECT_EQ((Backoff{Millis(3), Micros::max()}.After(100)), Micros::max());
}

TEST(BackoffTest, JitterTakesAwayAtMostHalf) {
  SeededRandom random(1);
  std::set<int64_t> pauses;
  for (int i = 0; i < 100; ++i)
    pauses.insert(Backoff{Micros(2), Micros(100)}.JitteredAfter(2, random).count());
  EXPECT_EQ(pauses, (std::set<int64_t>{2, 3, 4}));
}

}  // namespace
}  // namespace quorate
