#include "sim/checkers/share_checker.h"

#include <gtest/gtest.h>

namespace quorate::sim {
namespace {

class ShareCheckerTest : public ::testing::Test {
 protected:
  static MonoTime At(int64_t ms) { return MonoTime(Millis(ms)); }
  static ConsumedRecord RecordAt(int64_t offset) { return {{{"flush", 0}}, offset, 0, 1}; }
  // The response arrives 10 ms after `sent_ms`.
  static ShareDelivery Delivery(int count, int64_t sent_ms, int32_t epoch = 3) {
    return {"member", count, At(sent_ms), At(sent_ms + 10), {1, 1, epoch}};
  }
  void Accept() {
    checker_.OnDelivered(record_, Delivery(1, 0));
    checker_.OnDecided(record_);
    checker_.OnConfirmed(record_, 3, At(100));
  }

  const ConsumedRecord record_ = RecordAt(5);
  Verdict verdict_;
  ShareChecker checker_{verdict_};
};

TEST_F(ShareCheckerTest, AConfirmedAcceptanceIsFinalForLaterFetches) {
  Accept();
  checker_.OnDelivered(record_, Delivery(2, 95));
  EXPECT_TRUE(verdict_.ok());
  checker_.OnDelivered(record_, Delivery(1, 101, /*epoch=*/4));
  EXPECT_EQ(verdict_.count(), 1u);
}

TEST_F(ShareCheckerTest, ADeposedLeaderMustNotDeliverAnAcceptedRecord) {
  Accept();
  checker_.OnDelivered(record_, Delivery(1, 200, /*epoch=*/2));
  EXPECT_EQ(verdict_.count(), 1u);
}

TEST_F(ShareCheckerTest, LostRecordsExcuseOnlyTheirOwnOffsets) {
  Accept();
  checker_.OnRecordsLost(record_.partition.name, 6);
  checker_.OnDelivered(record_, Delivery(2, 200));
  EXPECT_EQ(verdict_.count(), 1u);
  checker_.OnRecordsLost(record_.partition.name, 5);
  checker_.OnDelivered(record_, Delivery(3, 300));
  EXPECT_EQ(verdict_.count(), 1u);
}

TEST_F(ShareCheckerTest, LostStateExcusesARedeliveryButNoSkip) {
  Accept();
  checker_.OnStateLost([](const ConsumedPartition&) { return true; }, MonoTime(Millis(150)));
  checker_.OnDelivered(record_, Delivery(1, 200));
  EXPECT_TRUE(verdict_.ok());
  EXPECT_FALSE(checker_.IsFinished(RecordAt(6)));
}

TEST_F(ShareCheckerTest, LostStateExcusesNoOtherPartition) {
  Accept();
  checker_.OnStateLost([](const ConsumedPartition&) { return false; }, MonoTime(Millis(150)));
  checker_.OnDelivered(record_, Delivery(2, 200));
  EXPECT_EQ(verdict_.count(), 1u);
}

TEST_F(ShareCheckerTest, LostStateExcusesNoLaterAcceptance) {
  checker_.OnStateLost([](const ConsumedPartition&) { return true; }, MonoTime(Millis(150)));
  checker_.OnDelivered(record_, Delivery(1, 200));
  checker_.OnConfirmed(record_, 3, MonoTime(Millis(250)));
  checker_.OnDelivered(record_, Delivery(2, 300));
  EXPECT_EQ(verdict_.count(), 1u);
}

TEST_F(ShareCheckerTest, OnlyDeliveriesAfterALossOfStateCanBreakALaterLock) {
  checker_.OnDelivered(record_, Delivery(2, 0));
  checker_.OnStateLost([](const ConsumedPartition&) { return true; }, MonoTime(Millis(150)));
  checker_.OnDelivered(record_, Delivery(1, 200));
  checker_.OnHeld(record_, Delivery(1, 200), MonoTime(Millis(900)));
  EXPECT_TRUE(verdict_.ok());
  checker_.OnDelivered(record_, Delivery(2, 300));
  checker_.OnHeld(record_, Delivery(1, 200), MonoTime(Millis(900)));
  EXPECT_EQ(verdict_.count(), 1u);
}

TEST_F(ShareCheckerTest, OneLeaderUsesEachDeliveryCountOnce) {
  checker_.OnDelivered(record_, Delivery(1, 0));
  checker_.OnDelivered(record_, Delivery(1, 20, /*epoch=*/4));
  EXPECT_TRUE(verdict_.ok());
  checker_.OnDelivered(record_, Delivery(1, 5000, /*epoch=*/4));
  EXPECT_EQ(verdict_.count(), 1u);
}

TEST_F(ShareCheckerTest, ALockedRecordIsNotDeliveredAgain) {
  checker_.OnDelivered(record_, Delivery(1, 0));
  checker_.OnDelivered(record_, Delivery(2, 500));
  checker_.OnHeld(record_, Delivery(1, 0), At(510));
  EXPECT_TRUE(verdict_.ok());
  checker_.OnHeld(record_, Delivery(1, 0), At(511));
  EXPECT_EQ(verdict_.count(), 1u);
}

TEST_F(ShareCheckerTest, AnAbortedRecordIsNotDelivered) {
  checker_.OnAborted(record_);
  EXPECT_TRUE(verdict_.ok());
  checker_.OnDelivered(record_, Delivery(1, 0));
  checker_.OnAborted(record_);
  EXPECT_EQ(verdict_.count(), 1u);
}

TEST_F(ShareCheckerTest, ANewRecordAtAnAcceptedOffsetIsNotFinished) {
  Accept();
  EXPECT_TRUE(checker_.IsFinished(record_));
  EXPECT_FALSE(checker_.IsFinished({record_.partition, 5, 1, 2}));
}

TEST_F(ShareCheckerTest, RetentionFinishesTheRecordsBelowTheLogStart) {
  checker_.OnLogStart(record_.partition.name, 5);
  EXPECT_TRUE(checker_.IsFinished(RecordAt(4)));
  EXPECT_FALSE(checker_.IsFinished(record_));
}

TEST_F(ShareCheckerTest, OnlyNearbyLostFetchesCountTowardsTheLimit) {
  checker_.OnDelivered(record_, Delivery(ShareChecker::kDeliveryLimit - 1, 20'000));
  checker_.OnDelivered(RecordAt(6), Delivery(1, 21'000));
  checker_.OnFetchLost(record_.partition, At(1000));
  checker_.OnFetchLost(record_.partition, At(40'000));
  EXPECT_FALSE(checker_.IsFinished(record_));
  checker_.OnFetchLost(record_.partition, At(22'000));
  EXPECT_TRUE(checker_.IsFinished(record_));
}

}  // namespace
}  // namespace quorate::sim
