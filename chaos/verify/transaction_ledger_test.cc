#include "chaos/verify/transaction_ledger.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace quorate::verify {
namespace {

using enum TransactionLedger::Outcome;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

std::vector<std::string> Judged(const std::vector<TransactionLedger::Outcome>& outcomes,
                                const std::vector<std::vector<int64_t>>& visible) {
  TransactionLedger ledger({{"t", 0}, {"t", 1}});
  for (const auto outcome : outcomes) {
    ledger.Begin();
    ledger.End(outcome);
  }
  for (size_t lane = 0; lane < visible.size(); ++lane) {
    ledger.BeginAudit(lane, ledger.begun(), /*has_deleted=*/false);
    for (const int64_t number : visible[lane]) ledger.OnAudited(lane, number);
  }
  Violations violations;
  ledger.Judge(&violations);
  std::vector<std::string> texts;
  for (const Violation& one : violations.kept()) texts.push_back(one.text);
  return texts;
}

TEST(TransactionLedgerTest, AnUnknownOutcomeMayBeEitherButNotHalf) {
  EXPECT_THAT(
      Judged({kUnknown, kUnknown, kUnknown}, {{0, 2, 3}, {0, 3}}),
      ElementsAre("transaction 2 is committed in other partitions, but lacks its record in t-1"));
}

TEST(TransactionLedgerTest, FindsEachWayToBreakAKnownOutcome) {
  EXPECT_THAT(
      Judged({kCommitted, kAborted, kCommitted}, {{2, 2, 3}, {0, 1, 2, 3}}),
      ElementsAre("transaction 0 was committed, but lacks its record in t-0",
                  "transaction 1 was aborted, but a read_committed consumer gets its record in t-1",
                  "transaction 2 has its record more than once in t-0"));
}

TEST(TransactionLedgerTest, JudgesOnlyWhatEveryPartitionWasReadBeyond) {
  EXPECT_THAT(Judged({kCommitted, kCommitted}, {{0, 1, 2}, {0}}), IsEmpty());
}

}  // namespace
}  // namespace quorate::verify
