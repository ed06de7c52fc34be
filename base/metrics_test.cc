#include "base/metrics.h"

#include <algorithm>

#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(TimeHistogram, CountsWhatTookLess) {
  TimeHistogram times;
  for (const int micros : {0, 3, 4, 1023, 1024, 5000}) times.Add(Micros(micros));
  EXPECT_EQ(times.CountBelow(2), 2);
  EXPECT_EQ(times.CountBelow(10), 4);
  EXPECT_EQ(times.CountBelow(11), 5);
  EXPECT_EQ(times.CountBelow(TimeHistogram::kMaxDoublings), 6);
  EXPECT_EQ(times.count(), 6);
  EXPECT_EQ(times.sum(), Micros(7054));
}

TEST(TimeHistogram, AQuantileIsAtMostAQuarterTooHigh) {
  for (const int64_t micros : {1, 7, 100, 5001, 123456789}) {
    TimeHistogram times;
    for (int i = 0; i < 99; ++i) times.Add(Micros(micros));
    times.Add(Micros(micros * 100));
    const int64_t found = times.Quantile(0.99).count();
    EXPECT_GT(found, micros);
    EXPECT_LE(found, micros + std::max<int64_t>(micros / 4, 1));
  }
  EXPECT_EQ(TimeHistogram().Quantile(0.5), Micros(0));
}

TEST(TimeHistogram, TakesOddTimes) {
  TimeHistogram times;
  times.Add(Micros(-5));  // a clock that was set back
  times.Add(Micros(INT64_MAX / 2));
  EXPECT_EQ(times.count(), 2);
  EXPECT_EQ(times.CountBelow(2), 1);
}

TEST(TimeHistogram, SinceLeavesOutWhatWasThere) {
  TimeHistogram times;
  times.Add(Micros(1000000));
  const TimeHistogram before = times;
  times.Add(Micros(10));
  const TimeHistogram since = times.Since(before);
  EXPECT_EQ(since.count(), 1);
  EXPECT_EQ(since.sum(), Micros(10));
  EXPECT_LE(since.Quantile(1), Micros(12));
}

}  // namespace
}  // namespace quorate
