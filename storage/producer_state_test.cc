#include "storage/producer_state.h"

#include <gtest/gtest.h>

#include "base/byte_order.h"
#include "base/crc32c.h"
#include "storage/log_test_util.h"

namespace quorate {
namespace {

class ProducerStateTest : public testing::Test {
 protected:
  ProducerVerdict Check(const std::string& bytes) {
    const auto batch = RecordBatchView::Parse(bytes);
    QCHECK(batch.ok());
    return table_.Check(*batch).verdict;
  }
  std::optional<DecidedTransaction> Update(const std::string& bytes, int64_t base) {
    const auto batch = RecordBatchView::Parse(bytes);
    QCHECK(batch.ok());
    return table_.Update(*batch, Offset(base), batch->max_timestamp());
  }
  static std::string Marker(int64_t id, int16_t epoch, bool commit, int32_t coordinator = 0) {
    return BuildEndTransactionMarker(ProducerId(id), ProducerEpoch(epoch), commit, coordinator,
                                     1000);
  }

  ProducerStateTable table_;
};

TEST_F(ProducerStateTest, BatchesWithoutProducerPass) {
  EXPECT_EQ(Check(BatchOf({"a"})), ProducerVerdict::kAccept);
}

TEST_F(ProducerStateTest, AnUnknownProducerThatDoesNotStartAtZeroIsInDoubt) {
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 0)), ProducerVerdict::kAccept);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 3)), ProducerVerdict::kFirstInDoubt);
}

// A transaction was open when its topic was deleted; its end came to the new one.
TEST_F(ProducerStateTest, AProducerWithNothingButAMarkerIsInDoubtToo) {
  Update(Marker(1, 0, true), 0);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 0)), ProducerVerdict::kAccept);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 3)), ProducerVerdict::kFirstInDoubt);
}

TEST_F(ProducerStateTest, AfterItsTopicWasAwayAProducerMayLeaveNumbersOut) {
  Update(ProducerBatchOf(1, 0, 0, 3), 0);
  const auto check = [this](const std::string& bytes) {
    return table_.Check(*RecordBatchView::Parse(bytes), /*away_until=*/Offset(3)).verdict;
  };
  EXPECT_EQ(check(ProducerBatchOf(1, 0, 3)), ProducerVerdict::kAccept);
  EXPECT_EQ(check(ProducerBatchOf(1, 0, 9)), ProducerVerdict::kFirstInDoubt);
  EXPECT_EQ(check(ProducerBatchOf(1, 1, 9)), ProducerVerdict::kFirstInDoubt);
  EXPECT_EQ(check(ProducerBatchOf(1, 0, 0, 3)), ProducerVerdict::kDuplicate);
  Update(ProducerBatchOf(1, 0, 9), 3);
  EXPECT_EQ(check(ProducerBatchOf(1, 0, 11)), ProducerVerdict::kOutOfOrderSequence);
}

// An earlier batch may still be on its way: it is no duplicate, and must not be taken for one.
TEST_F(ProducerStateTest, WhatAnUnknownProducerSentBeforeItsFirstBatchHereWasNeverWritten) {
  Update(ProducerBatchOf(1, 0, 7, 3), 0);
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(Check(ProducerBatchOf(1, 0, 4, 3)), ProducerVerdict::kOutOfOrderSequence);
    EXPECT_EQ(Check(ProducerBatchOf(1, 0, 7, 3)), ProducerVerdict::kDuplicate);
    table_ = *ProducerStateTable::Parse(table_.Serialize());
  }
  for (int i = 0; i < 6; ++i) Update(ProducerBatchOf(1, 0, 10 + i), 3 + i);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 7, 3)), ProducerVerdict::kOutOfOrderSequence);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 6)), ProducerVerdict::kOutOfOrderSequence);
}

TEST_F(ProducerStateTest, AProducerContinuesAfterALeaderAppendedItsRetryAgain) {
  Update(ProducerBatchOf(1, 0, 0), 0);
  Update(ProducerBatchOf(1, 0, 1, 2), 1);
  Update(ProducerBatchOf(1, 0, 3), 3);
  Update(ProducerBatchOf(1, 0, 0), 4);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 1, 2)), ProducerVerdict::kDuplicate);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 3)), ProducerVerdict::kDuplicate);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 4)), ProducerVerdict::kAccept);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 5)), ProducerVerdict::kOutOfOrderSequence);
  EXPECT_EQ(Check(ProducerBatchOf(1, 1, 4)), ProducerVerdict::kOutOfOrderSequence);
}

TEST_F(ProducerStateTest, SequencesFollowEachOther) {
  Update(ProducerBatchOf(1, 0, 0, 3), 0);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 3)), ProducerVerdict::kAccept);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 4)), ProducerVerdict::kOutOfOrderSequence);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 2, 2)), ProducerVerdict::kOutOfOrderSequence);
}

TEST_F(ProducerStateTest, SequencesWrap) {
  Update(ProducerBatchOf(1, 0, INT32_MAX - 1, 2), 0);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 0)), ProducerVerdict::kAccept);
  Update(ProducerBatchOf(1, 0, 0, 2), 2);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, INT32_MAX - 1, 2)), ProducerVerdict::kDuplicate);
  Update(ProducerBatchOf(2, 0, INT32_MAX, 2), 4);
  EXPECT_EQ(Check(ProducerBatchOf(2, 0, INT32_MAX, 2)), ProducerVerdict::kDuplicate);
  EXPECT_EQ(Check(ProducerBatchOf(2, 0, 1)), ProducerVerdict::kAccept);
}

// What was refused just before the wrap comes again; what followed it must not pass for written.
TEST_F(ProducerStateTest, ASequenceBehindTheWrapIsNoForgottenDuplicate) {
  Update(ProducerBatchOf(1, 0, INT32_MAX - 39, 20), 0);
  Update(ProducerBatchOf(1, 0, INT32_MAX - 19, 10), 20);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 0, 10)), ProducerVerdict::kFirstInDoubt);
  Update(ProducerBatchOf(1, 0, INT32_MAX - 9, 10), 30);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 0, 10)), ProducerVerdict::kAccept);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, INT32_MAX - 39, 10)), ProducerVerdict::kOutOfOrderSequence);
}

TEST_F(ProducerStateTest, TheLastFiveBatchesAreKnownDuplicates) {  // scenario J2
  for (int i = 0; i < 7; ++i) Update(ProducerBatchOf(1, 0, i * 2, 2), i * 2);
  const std::string fifth_last = ProducerBatchOf(1, 0, 4, 2);
  const auto batch = RecordBatchView::Parse(fifth_last);
  const ProducerCheck check = table_.Check(*batch);
  EXPECT_EQ(check.verdict, ProducerVerdict::kDuplicate);
  EXPECT_EQ(check.duplicate.first_offset(), Offset(4));
  EXPECT_EQ(check.duplicate.last_offset, Offset(5));
  // Nobody has more than five under way: these numbers are others' records.
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 2, 2)), ProducerVerdict::kOutOfOrderSequence);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 5, 2)), ProducerVerdict::kOutOfOrderSequence);
  const ProducerStateTable loaded = *ProducerStateTable::Parse(table_.Serialize());
  EXPECT_EQ(loaded, table_) << "a snapshot keeps all five";
}

// What it sent before was written, and has been deleted since.
TEST_F(ProducerStateTest, AfterTheStateWasLostABatchBeforeTheFirstOneMayHaveBeenWritten) {
  table_.Clear(/*has_past=*/true);
  for (int i = 0; i < 2; ++i) {
    Update(ProducerBatchOf(1 + i, 0, 7, 3), 10 * i);
    EXPECT_EQ(Check(ProducerBatchOf(1 + i, 0, 4, 3)), ProducerVerdict::kDuplicateForgotten);
    table_ = *ProducerStateTable::Parse(table_.Serialize());
  }
}

TEST_F(ProducerStateTest, AfterTheStateWasLostTheBatchesBehindARetryMayHaveBeenWritten) {
  table_.Clear(/*has_past=*/true);
  Update(ProducerBatchOf(1, 0, 29, 3), 36);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 36, 4)), ProducerVerdict::kFirstInDoubt);
  for (int i = 0; i < 4; ++i) Update(ProducerBatchOf(1, 0, 36 + i), 39 + i);
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 41)), ProducerVerdict::kOutOfOrderSequence);
}

// As older versions and Apache Kafka write them.
TEST_F(ProducerStateTest, WhatASnapshotOfTheLastBatchAloneForgotPassesForWritten) {
  for (int i = 0; i < 4; ++i) Update(ProducerBatchOf(1, 0, i * 2, 2), i * 2);
  std::string bytes = table_.Serialize();
  bytes.resize(bytes.size() - 12 - 4 * 32);
  StoreBe32(bytes.data() + 2, static_cast<int32_t>(Crc32c(std::string_view(bytes).substr(6))));
  const auto loaded = ProducerStateTable::Parse(bytes);
  ASSERT_TRUE(loaded.ok());
  const auto check = [&](const std::string& batch) {
    return loaded->Check(*RecordBatchView::Parse(batch)).verdict;
  };
  EXPECT_EQ(check(ProducerBatchOf(1, 0, 6, 2)), ProducerVerdict::kDuplicate);
  EXPECT_EQ(check(ProducerBatchOf(1, 0, 2, 2)), ProducerVerdict::kDuplicateForgotten);
  EXPECT_EQ(check(ProducerBatchOf(1, 0, 5, 2)), ProducerVerdict::kOutOfOrderSequence);
  EXPECT_EQ(check(ProducerBatchOf(1, 0, 8, 2)), ProducerVerdict::kAccept);
}

TEST_F(ProducerStateTest, ANewEpochStartsAtZeroAndFencesTheOld) {
  Update(ProducerBatchOf(1, 3, 0, 5), 0);
  EXPECT_EQ(Check(ProducerBatchOf(1, 4, 5)), ProducerVerdict::kOutOfOrderSequence);
  EXPECT_EQ(Check(ProducerBatchOf(1, 4, 0)), ProducerVerdict::kAccept);
  Update(ProducerBatchOf(1, 4, 0), 5);
  EXPECT_EQ(Check(ProducerBatchOf(1, 3, 5)), ProducerVerdict::kStaleProducerEpoch);
  EXPECT_EQ(Check(ProducerBatchOf(1, 4, 1)), ProducerVerdict::kAccept);
}

TEST_F(ProducerStateTest, UpdateTakesWhateverTheLogHolds) {  // scenario A26
  Update(ProducerBatchOf(1, 2, 17), 100);
  EXPECT_EQ(table_.Find(ProducerId(1))->last_sequence(), 17);
  EXPECT_EQ(Check(ProducerBatchOf(1, 2, 18)), ProducerVerdict::kAccept);
}

TEST_F(ProducerStateTest, TransactionsOpenAndAreDecided) {
  Update(ProducerBatchOf(1, 0, 0, 2, true), 10);
  Update(ProducerBatchOf(2, 0, 0, 1, true), 12);
  EXPECT_EQ(table_.FirstOpenTransaction(), Offset(10));
  EXPECT_EQ(Check(ProducerBatchOf(1, 0, 2)), ProducerVerdict::kInvalidTxnState);
  const auto decided = Update(Marker(1, 0, false), 13);
  ASSERT_TRUE(decided.has_value());
  EXPECT_TRUE(decided->aborted);
  EXPECT_EQ(decided->first_offset, Offset(10));
  EXPECT_EQ(decided->last_offset, Offset(13));
  EXPECT_EQ(table_.FirstOpenTransaction(), Offset(12));
  EXPECT_FALSE(Update(Marker(1, 0, true), 14).has_value()) << "nothing was open";
}

TEST_F(ProducerStateTest, MarkersAreFencedByBothEpochs) {
  Update(ProducerBatchOf(1, 5, 0, 1, true), 0);
  Update(Marker(1, 5, true, 8), 1);
  EXPECT_EQ(Check(Marker(1, 4, true, 9)), ProducerVerdict::kStaleProducerEpoch);
  EXPECT_EQ(Check(Marker(1, 5, true, 7)), ProducerVerdict::kStaleCoordinatorEpoch);
  EXPECT_EQ(Check(Marker(1, 5, true, 8)), ProducerVerdict::kAccept) << "sent again: scenario J6";
}

TEST_F(ProducerStateTest, RestoreUndoesUpdate) {
  Update(ProducerBatchOf(1, 0, 0, 1, true), 0);
  const ProducerStateTable before = table_;
  const ProducerEntry entry = *table_.Find(ProducerId(1));
  Update(Marker(1, 0, true), 1);
  table_.Restore(ProducerId(1), entry);
  EXPECT_EQ(table_, before);
  EXPECT_EQ(table_.FirstOpenTransaction(), Offset(0));
  Update(ProducerBatchOf(2, 0, 0, 1, true), 0);
  table_.Restore(ProducerId(2), std::nullopt);
  EXPECT_EQ(table_, before);
}

TEST_F(ProducerStateTest, ExpiryForgetsTheSilentWithoutTransaction) {
  Update(ProducerBatchOf(1, 0, 0, 1, false, 100), 0);
  Update(ProducerBatchOf(2, 0, 0, 1, true, 100), 1);
  Update(ProducerBatchOf(3, 0, 0, 1, false, 200), 2);
  EXPECT_EQ(table_.Expire(150, 0, Offset(0)), 0u) << "it has only just written its old records";
  EXPECT_EQ(table_.Expire(150, 0, Offset(3)), 1u);
  EXPECT_EQ(table_.Find(ProducerId(1)), nullptr);
  EXPECT_NE(table_.Find(ProducerId(2)), nullptr);
}

// Compaction leaves such a batch, and a follower that copies it learns of the producer by it.
TEST_F(ProducerStateTest, ALastBatchWithoutATimeAgesFromWhenItIsSeen) {
  Update(ProducerBatchOf(1, 0, 0, 1, false, kNoTimestamp), 0);
  EXPECT_EQ(table_.Expire(1000, 100, Offset(1)), 0u);
  EXPECT_EQ(table_.Expire(1100, 100, Offset(1)), 0u);
  Update(ProducerBatchOf(1, 0, 1, 1, false, kNoTimestamp), 1);
  EXPECT_EQ(table_.Expire(1200, 100, Offset(2)), 0u);
  EXPECT_EQ(table_.Expire(1301, 100, Offset(2)), 1u);
}

TEST_F(ProducerStateTest, SnapshotKeepsTheLastBatchesAndTheTransaction) {
  Update(ProducerBatchOf(1, 4, 0, 3), 0);
  Update(ProducerBatchOf(1, 4, 3, 2), 3);
  Update(ProducerBatchOf(2, 0, 0, 1, true), 5);
  const std::string bytes = table_.Serialize();
  EXPECT_EQ(bytes.size(), 10u + 2 * 46 + 12 + 12 + 3 * 32);
  const auto loaded = ProducerStateTable::Parse(bytes);
  ASSERT_TRUE(loaded.ok());
  EXPECT_EQ(loaded->Serialize(), bytes);
  EXPECT_EQ(loaded->FirstOpenTransaction(), Offset(5));
  EXPECT_EQ(*loaded, table_);
}

TEST_F(ProducerStateTest, EveryDamageToASnapshotIsFound) {  // scenario G14
  Update(ProducerBatchOf(1, 4, 0, 3), 0);
  const std::string good = table_.Serialize();
  for (size_t i = 0; i < good.size(); ++i) {
    std::string bad = good;
    bad[i] = static_cast<char>(bad[i] ^ 0x40);
    EXPECT_TRUE(absl::IsDataLoss(ProducerStateTable::Parse(bad).status())) << i;
    EXPECT_TRUE(absl::IsDataLoss(ProducerStateTable::Parse(good.substr(0, i)).status())) << i;
  }
}

}  // namespace
}  // namespace quorate
