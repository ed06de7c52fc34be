#include "checking/transaction_checker.h"

#include <gtest/gtest.h>

namespace quorate::sim {
namespace {

const PartitionName kOne{"accounts", 0};
const PartitionName kOther{"accounts", 1};
const TransactionName kName{7, 0};

class TransactionCheckerTest : public ::testing::Test {
 protected:
  TransactionCheckerTest() { checker_.OnBegin(kName, 2); }

  Verdict verdict_;
  TransactionChecker checker_{verdict_};
};

TEST_F(TransactionCheckerTest, ACommittedOneIsThereAsAWhole) {
  checker_.OnRead(kName, kOne, 3, /*last=*/false);  // before its client hears of it
  checker_.OnCommitted(kName);
  checker_.OnRead(kName, kOne, 3, /*last=*/true);
  checker_.OnRead(kName, kOther, 5, /*last=*/true);
  checker_.OnGroupOffset(7, 0);
  checker_.Finish();
  EXPECT_TRUE(verdict_.ok());
}

TEST_F(TransactionCheckerTest, AHalfOneIsFound) {
  checker_.OnCommitted(kName);
  checker_.OnRead(kName, kOne, 3, /*last=*/true);
  checker_.Finish();
  EXPECT_EQ(verdict_.count(), 1u);
}

TEST_F(TransactionCheckerTest, AnAbortedOneIsReadByNobodyThen) {
  checker_.OnAborted(kName);
  checker_.Finish();
  EXPECT_TRUE(verdict_.ok());
  checker_.OnRead(kName, kOne, 3, /*last=*/false);
  EXPECT_EQ(verdict_.count(), 1u);
}

TEST_F(TransactionCheckerTest, NorBefore) {
  checker_.OnRead(kName, kOne, 3, /*last=*/false);
  checker_.OnAborted(kName);
  EXPECT_EQ(verdict_.count(), 1u);
}

}  // namespace
}  // namespace quorate::sim
