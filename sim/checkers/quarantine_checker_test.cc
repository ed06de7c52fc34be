#include "sim/checkers/quarantine_checker.h"

#include "gtest/gtest.h"

namespace quorate::sim {
namespace {

// One record was acknowledged.
struct QuarantineCheckerTest : ::testing::Test {
  QuarantineCheckerTest() { checker.OnAck(*it.begin()); }
  const RecordSet it = {RecordId({"t", 0}, {1, 7})};
  Verdict verdict;
  QuarantineChecker checker{verdict};
};

TEST_F(QuarantineCheckerTest, WhatARecoveryHadMustBeReadable) {
  checker.OnRecovery(it);
  checker.Check({}, it);
  EXPECT_EQ(verdict.violations().at(0).checker, "needless-loss");
}

TEST_F(QuarantineCheckerTest, WhatARecoveryLackedMustBeQuarantined) {
  checker.OnRecovery({});
  checker.Check({}, it);
  EXPECT_TRUE(verdict.ok());
  checker.Check({}, {});
  EXPECT_EQ(verdict.violations().at(0).checker, "quarantine");
}

TEST_F(QuarantineCheckerTest, OnlyTheDestructionOfItsLastDiskExcusesARecord) {
  checker.OnDisksDestroyed(it, it);
  checker.OnDisksDestroyed({}, {});
  checker.Check({}, {});
  EXPECT_EQ(verdict.count(), 1u);
  checker.OnDisksDestroyed(it, {});
  checker.Check({}, {});
  EXPECT_EQ(verdict.count(), 1u);
}

}  // namespace
}  // namespace quorate::sim
