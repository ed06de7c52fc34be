#include "chaos/verify/record_ledger.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "base/random.h"

namespace quorate::verify {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

// The log has `numbers` from `start` on.
std::vector<std::string> Audit(RecordLedger& ledger, int64_t cut,
                               const std::vector<int64_t>& numbers, int64_t start = 0) {
  ledger.BeginAudit(cut, start);
  for (const int64_t number : numbers) ledger.OnAudited(number, start++);
  Violations violations;
  ledger.Judge(&violations);
  std::vector<std::string> texts;
  for (const Violation& one : violations.kept()) texts.push_back(one.text);
  return texts;
}

TEST(NumberSetTest, AgreesWithAPlainSet) {
  SeededRandom random(1);
  for (int round = 0; round < 200; ++round) {
    NumberSet set;
    std::set<int64_t> model;
    for (int i = 0; i < 6; ++i) {
      const int64_t begin = random.Between(0, 40);
      const int64_t end = begin + random.Between(1, 8);
      set.Add({begin, end});
      for (int64_t number = begin; number < end; ++number) model.insert(number);
    }
    std::set<int64_t> missing;
    for (const auto& [begin, end] : set.MissingIn({5, 45})) {
      EXPECT_LT(begin, end);
      for (int64_t number = begin; number < end; ++number) missing.insert(number);
    }
    for (int64_t number = 0; number < 50; ++number) {
      EXPECT_EQ(set.Contains(number), model.contains(number));
      EXPECT_EQ(missing.contains(number), number >= 5 && number < 45 && !model.contains(number));
    }
  }
}

TEST(RecordLedgerTest, NamesTheLostRecordsAndTheirOffsets) {
  RecordLedger ledger({"t", 0});
  ledger.OnAcknowledged({0, 5}, 0);
  ledger.OnAcknowledged({5, 7}, 3);
  EXPECT_THAT(Audit(ledger, 7, {0, 1, 2, 5, 6, 7}),
              ElementsAre("t-0: records 3 to 4, acknowledged at offsets 3 to 4"));
  EXPECT_TRUE(ledger.is_audited());
}

TEST(RecordLedgerTest, AShortLogIsNoLossUntilALaterRecordIsFound) {
  RecordLedger ledger({"t", 0});
  ledger.OnAcknowledged({0, 5}, 0);
  EXPECT_THAT(Audit(ledger, 5, {0, 1}), IsEmpty());
  EXPECT_FALSE(ledger.is_audited());
}

TEST(RecordLedgerTest, ARecordThatAConsumerGotMayNotVanish) {
  RecordLedger ledger({"t", 0});
  ledger.OnAcknowledged({0, 1}, 0);
  ledger.OnRead(0, 0);
  ledger.OnRead(1, 1);
  ledger.OnAbandoned({1, 3});
  EXPECT_THAT(Audit(ledger, 3, {3}),
              ElementsAre("t-0: record 0, acknowledged at offset 0",
                          "t-0: record 1, not acknowledged, but read by a consumer at offset 1"));
}

TEST(RecordLedgerTest, OnlyAnAbandonedRecordMayComeLate) {
  RecordLedger ledger({"t", 0});
  ledger.OnAbandoned({0, 1});
  ledger.OnAcknowledged({1, 4}, 0);
  EXPECT_THAT(Audit(ledger, 4, {1, 0, 3, 2, 0, 4}),
              ElementsAre("t-0: record 0, stored again at offset 4",
                          "t-0: record 2, stored after later ones at offset 3"));
}

TEST(RecordLedgerTest, RetentionExcusesOnlyTheOffsetsBelowTheLogStart) {
  RecordLedger ledger({"t", 0});
  ledger.OnAcknowledged({0, 6}, 0);
  EXPECT_THAT(Audit(ledger, 6, {5, 6}, /*start=*/3),
              ElementsAre("t-0: records 3 to 4, acknowledged at offsets 3 to 4"));
  Violations violations;
  EXPECT_EQ(ledger.Judge(&violations), 3);
}

TEST(RecordLedgerTest, ItsMemoryDoesNotGrowWithTheRecords) {
  constexpr int64_t kRecords = 100'000;
  RecordLedger ledger({"t", 0});
  for (int64_t number = 0; number < kRecords; ++number) {
    ledger.OnAcknowledged({number, number + 1}, number);
    ledger.OnRead(number, number);
  }
  ledger.BeginAudit(kRecords, 0);
  for (int64_t number = 0; number <= kRecords; ++number) ledger.OnAudited(number, number);
  EXPECT_EQ(ledger.footprint(), 3U);
}

}  // namespace
}  // namespace quorate::verify
