#include "broker/share/log_history.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "base/random.h"

namespace quorate {
namespace {

// A log is the leader epoch of each of its records.
using RecordEpochs = std::vector<int32_t>;

auto LookupIn(const RecordEpochs& log) {
  return [&log](LeaderEpoch epoch) {
    const auto end = std::ranges::upper_bound(log, epoch.value());
    return EpochSpan{end == log.begin() ? epoch : LeaderEpoch(*(end - 1)), end - log.begin()};
  };
}

TEST(LogHistoryTest, LogsDifferFromWhereAnEpochBeginsThatOnlyOneHas) {
  const RecordEpochs former = {0, 0, 2, 2, 2, 2};
  const RecordEpochs present = {0, 0, 1, 1, 3};
  const LogHistory history = HistoryOf(LeaderEpoch(2), LookupIn(former));
  EXPECT_EQ(history, LogHistory({{LeaderEpoch(2)}, {LeaderEpoch(0), 2}}));
  EXPECT_EQ(CommonEnd(history, LookupIn(present)), 2);
}

TEST(LogHistoryTest, ALongHistoryIsCut) {
  RecordEpochs log;
  for (int32_t epoch = 0; epoch < 100; ++epoch) log.push_back(epoch);
  const LogHistory history = HistoryOf(LeaderEpoch(100), LookupIn(log));
  EXPECT_EQ(history.size(), kMaxHistorySpans);
  EXPECT_EQ(CommonEnd(history, LookupIn(log)), 100);
}

// In each epoch one of three replicas leads, and each other one copies it or is away.
TEST(LogHistoryTest, TheCommonEndIsThatOfAComparisonRecordByRecord) {
  SeededRandom random(3);
  for (int run = 0; run < 2000; ++run) {
    std::vector<RecordEpochs> logs(3);
    RecordEpochs former;
    LogHistory history;
    for (int32_t epoch = 0; epoch < static_cast<int32_t>(kMaxHistorySpans); ++epoch) {
      RecordEpochs& leader = logs[random.Below(logs.size())];
      if (!history.empty()) {
        ASSERT_EQ(CommonEnd(history, LookupIn(leader)),
                  std::ranges::mismatch(former, leader).in1 - former.begin());
      }
      leader.insert(leader.end(), random.Below(4), epoch);
      if (random.Chance(0.5)) {
        history = HistoryOf(LeaderEpoch(epoch), LookupIn(leader));
        former = leader;
      }
      for (RecordEpochs& follower : logs) {
        if (random.Chance(0.3)) follower = leader;
      }
    }
  }
}

}  // namespace
}  // namespace quorate
