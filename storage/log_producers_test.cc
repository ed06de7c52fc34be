#include "storage/log_producers.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "storage/log.h"
#include "storage/log_test_util.h"

namespace quorate {
namespace {

using enum ProducerVerdict;

class LogProducersTest : public ::testing::Test {
 protected:
  LogProducersTest() { Reopen(); }

  void Reopen(bool is_clean = false) {
    if (log_ != nullptr) QCHECK(log_->Close(is_clean).ok());
    LogOpenOptions options;
    options.clean_shutdown = is_clean;
    log_ = *Log::Open(&files_, "d/t-0", options);
  }
  ProducerVerdict Append(std::string batch) {
    LeaderAppend piece{SharedBytes::FromString(std::move(batch))};
    piece.may_be_reordered = may_be_reordered_;
    return log_->AppendAsLeader(piece, LeaderEpoch(1), 1000)->verdict;
  }
  ProducerVerdict InTransaction(int32_t sequence, int count, int16_t epoch = 0) {
    return Append(ProducerBatchOf(1, epoch, sequence, count, /*transactional=*/true));
  }
  void EndTransaction(bool commits) {
    const std::string marker =
        BuildEndTransactionMarker(ProducerId(1), ProducerEpoch(0), commits, 0, 1000);
    ASSERT_EQ(AppendAt(*log_, marker, 1, AppendOrigin::kCoordinator)->verdict, kAccept);
  }

  MemoryFileSystem files_;
  std::unique_ptr<Log> log_;
  bool may_be_reordered_ = false;
};

TEST_F(LogProducersTest, NoSequenceOfAnEndedTransactionIsADuplicateAlsoAfterRestarts) {
  ASSERT_EQ(InTransaction(0, 2), kAccept);
  EndTransaction(/*commits=*/true);
  ASSERT_EQ(InTransaction(2, 3), kAccept);
  EXPECT_EQ(InTransaction(2, 3), kDuplicate);
  EndTransaction(/*commits=*/false);
  for (const bool is_clean : {false, true, false}) {
    for (int32_t sequence = 0; sequence < 5; ++sequence) {
      for (int count = 1; count < 6; ++count)
        EXPECT_EQ(InTransaction(sequence, count), kReusedSequence) << sequence << " " << count;
    }
    Reopen(is_clean);
  }
  EXPECT_EQ(InTransaction(0, 2, /*epoch=*/1), kAccept);
}

TEST_F(LogProducersTest, TheNextTransactionDoesNotMakeEarlierBatchesDuplicatesAgain) {
  ASSERT_EQ(InTransaction(0, 1), kAccept);
  EndTransaction(/*commits=*/false);
  ASSERT_EQ(InTransaction(1, 2), kAccept);
  EXPECT_EQ(InTransaction(0, 1), kReusedSequence);
  EXPECT_EQ(InTransaction(1, 2), kDuplicate);
  EXPECT_EQ(InTransaction(2, 1), kReusedSequence) << "librdkafka rewinds while it aborts";
  EXPECT_EQ(InTransaction(9, 1), kOutOfOrderSequence);
}

TEST_F(LogProducersTest, AGapThatMayComeFromReorderingIsAnErrorOnlyWhenItIsRepeated) {
  may_be_reordered_ = true;
  ASSERT_EQ(Append(ProducerBatchOf(1, 0, 0)), kAccept);
  EXPECT_EQ(Append(ProducerBatchOf(1, 0, 2)), kFirstInDoubt);
  log_->producers().NoteRefused(ProducerBatchOf(1, 0, 1), /*connection=*/0);
  EXPECT_EQ(Append(ProducerBatchOf(1, 0, 2)), kFirstInDoubt);
  EXPECT_EQ(Append(ProducerBatchOf(1, 0, 1)), kAccept);
  EXPECT_EQ(Append(ProducerBatchOf(1, 0, 2)), kAccept);
  EXPECT_EQ(Append(ProducerBatchOf(1, 0, 9)), kFirstInDoubt);
  EXPECT_EQ(Append(ProducerBatchOf(1, 0, 9)), kOutOfOrderSequence);
}

TEST_F(LogProducersTest, OnlyTheNewestProducersWithoutBatchesInTheLogAreTrimmed) {
  for (int64_t id = 1; id <= 4; ++id)
    ASSERT_EQ(Append(ProducerBatchOf(id, 0, 0, 1, /*transactional=*/id == 3)), kAccept);
  const ProducerStateTable trimmed = log_->producers().table().TrimmedProducers(Offset(3), 2);
  EXPECT_EQ(trimmed.size(), 2U);
  EXPECT_TRUE(trimmed.has_unknown_past());
  ProducerStateTable follower;
  follower.AdoptTrimmed(trimmed);
  EXPECT_NE(follower.Find(ProducerId(2)), nullptr);
  ASSERT_NE(follower.Find(ProducerId(3)), nullptr);
  EXPECT_EQ(follower.Find(ProducerId(3))->transaction_first_offset, kNoOffset);
}

TEST_F(LogProducersTest, TrimmedProducersLackBatchesThatMayNotBeCommitted) {
  for (int32_t sequence = 0; sequence < 3; ++sequence)
    ASSERT_EQ(Append(ProducerBatchOf(1, 0, sequence)), kAccept);
  ProducerStateTable leader;
  leader.Clear(/*has_past=*/true);
  EXPECT_TRUE(leader.MayHaveForgotten(ProducerBatchOf(1, 0, 1)));
  EXPECT_FALSE(leader.MayHaveForgotten(BatchOf({"no producer"})));
  leader.AdoptTrimmed(log_->producers().table().TrimmedProducers(Offset(2), 10));
  EXPECT_EQ(leader.Find(ProducerId(1))->last_sequence(), 1);
  EXPECT_FALSE(leader.MayHaveForgotten(ProducerBatchOf(2, 0, 0)));
}

}  // namespace
}  // namespace quorate
