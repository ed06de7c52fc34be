#include <gtest/gtest.h>

#include "base/status_macros.h"
#include "storage/damage.h"
#include "storage/log.h"
#include "storage/log_test_util.h"
#include "storage/segment.h"

namespace quorate {
namespace {

using Records = std::vector<std::pair<int64_t, std::string>>;

class LogTruncateTest : public testing::Test {
 protected:
  void SetUp() override { Reopen(true); }
  void Reopen(bool clean) {
    log_.reset();
    options_.clean_shutdown = clean;
    auto log = Log::Open(&files_, "t-0", options_);
    ASSERT_TRUE(log.ok()) << log.status();
    log_ = *std::move(log);
  }

  MemoryFileSystem files_;
  LogOpenOptions options_;
  std::unique_ptr<Log> log_;
};

TEST_F(LogTruncateTest, CutsAtTheOffset) {
  for (const char* v : {"a", "b", "c"}) ASSERT_TRUE(AppendAt(*log_, BatchOf({v})).ok());
  ASSERT_TRUE(log_->TruncateTo(Offset(2)).ok());
  EXPECT_EQ(RecordsOf(*log_), (Records{{0, "a"}, {1, "b"}}));
  EXPECT_EQ(log_->truncation_count(), 1u);
  EXPECT_EQ(AppendAt(*log_, BatchOf({"d"}), 2)->first_offset, Offset(2));
}

TEST_F(LogTruncateTest, ABatchThatHoldsTheOffsetGoesWhole) {
  ASSERT_TRUE(AppendAt(*log_, BatchOf({"a"})).ok());
  ASSERT_TRUE(AppendAt(*log_, BatchOf({"b", "c", "d"})).ok());
  ASSERT_TRUE(log_->TruncateTo(Offset(3)).ok());
  EXPECT_EQ(log_->end_offset(), Offset(1));
}

TEST_F(LogTruncateTest, AtOrAboveTheEndOnlyEpochsWithoutRecordsGo) {  // scenario A7
  ASSERT_TRUE(AppendAt(*log_, BatchOf({"a"}), 1).ok());
  log_->AssignEpoch(LeaderEpoch(3));
  ASSERT_TRUE(log_->TruncateTo(Offset(1)).ok());
  EXPECT_EQ(log_->latest_epoch(), LeaderEpoch(1));
  EXPECT_EQ(log_->truncation_count(), 0u);
  EXPECT_EQ(log_->end_offset(), Offset(1));
}

// What producers wrote behind a damaged batch cannot be found: a log that forgot them would take
// their repetitions for new.
TEST_F(LogTruncateTest, FailsIfDamageHidesWhatProducersWrote) {  // scenario G21
  log_.reset();
  options_.topic_id = Uuid::FromBytes("0123456789abcdef");
  options_.config.index_interval_bytes = 0;  // the cut itself finds its way past the damage
  log_ = *Log::Open(&files_, "data/p-0", options_);
  for (int i = 0; i < 4; ++i) ASSERT_TRUE(AppendAt(*log_, ProducerBatchOf(1, 0, i)).ok());
  files_.CorruptByte("data/p-0/00000000000000000000.log", 9, '!');
  EXPECT_FALSE(log_->TruncateTo(Offset(3)).ok());
  EXPECT_TRUE(IsDamage(log_->failure())) << log_->failure();
}

// The batch behind a snapshot says that it ended before it, and must not be passed over.
TEST_F(LogTruncateTest, FailsIfTheFirstBatchBehindASnapshotOfProducersIsDamaged) {
  log_.reset();
  options_.topic_id = Uuid::FromBytes("0123456789abcdef");
  options_.config.index_interval_bytes = 0;  // as above
  options_.clean_shutdown = true;
  log_ = *Log::Open(&files_, "data/p-0", options_);
  ASSERT_TRUE(AppendAt(*log_, ProducerBatchOf(1, 0, 0)).ok());
  ASSERT_TRUE(log_->Close(true).ok());  // leaves a snapshot in the middle of the segment
  log_ = *Log::Open(&files_, "data/p-0", options_);
  const int64_t snapshot_at = log_->size_bytes();
  for (int i = 2; i < 6; ++i) ASSERT_TRUE(AppendAt(*log_, ProducerBatchOf(i, 0, 0)).ok());
  constexpr int64_t kLastOffsetDelta = 23;  // its highest byte
  files_.CorruptByte("data/p-0/00000000000000000000.log", snapshot_at + kLastOffsetDelta, '\x80');
  EXPECT_FALSE(log_->TruncateTo(Offset(4)).ok());
  EXPECT_TRUE(IsDamage(log_->failure())) << log_->failure();
}

TEST_F(LogTruncateTest, EveryDerivedFieldFollows) {  // scenarios A16, G25
  options_.config.segment_bytes = 250;
  options_.config.index_interval_bytes = 0;
  log_->UpdateConfig(options_.config);
  std::vector<std::string> producers = {log_->producers().table().Serialize()};
  for (int i = 0; i < 12; ++i) {
    ASSERT_TRUE(
        AppendAt(*log_, ProducerBatchOf(i % 3, 0, i / 3, 1, i % 3 == 2, 1000 + i), 1 + i / 4).ok());
    producers.push_back(log_->producers().table().Serialize());
  }
  ASSERT_TRUE(log_->Flush().ok());
  for (int64_t end = 11; end >= 1; --end) {
    ASSERT_TRUE(log_->TruncateTo(Offset(end)).ok());
    EXPECT_EQ(log_->end_offset(), Offset(end));
    EXPECT_EQ(log_->flushed_end_offset(), Offset(end));
    EXPECT_EQ(log_->latest_epoch(), LeaderEpoch(1 + static_cast<int32_t>(end - 1) / 4));
    EXPECT_EQ(log_->producers().table().Serialize(), producers[static_cast<size_t>(end)]) << end;
    EXPECT_EQ(log_->producers().LastStableOffset(Offset(end)), Offset(std::min<int64_t>(end, 2)));
    EXPECT_EQ((*log_->MaxTimestamp())->timestamp, 999 + end);
    EXPECT_EQ(RecordsOf(*log_).size(), static_cast<size_t>(end));
  }
}

TEST_F(LogTruncateTest, FullTruncationMovesEverything) {  // scenario A15
  for (int i = 0; i < 5; ++i) {
    ASSERT_TRUE(AppendAt(*log_, ProducerBatchOf(1, 0, i, 1, true)).ok());
  }
  ASSERT_TRUE(log_->TruncateFullyAndStartAt(Offset(100)).ok());
  EXPECT_EQ(log_->log_start_offset(), Offset(100));
  EXPECT_EQ(log_->end_offset(), Offset(100));
  EXPECT_EQ(log_->flushed_end_offset(), Offset(100));
  EXPECT_EQ(log_->producers().LastStableOffset(Offset(100)), Offset(100));
  EXPECT_TRUE(log_->producers().table().empty());
  EXPECT_EQ(log_->latest_epoch(), std::nullopt);
  EXPECT_EQ(log_->size_bytes(), 0);
  files_.Kill();
  Reopen(false);
  EXPECT_EQ(log_->end_offset(), Offset(100)) << "the place outlives a restart";
  EXPECT_EQ(AppendAt(*log_, BatchOf({"x"}))->first_offset, Offset(100));
}

// The index it writes is of a segment that is gone for good, not lost.
TEST_F(LogTruncateTest, AFlushUnderWayDoesNotHinderTheNextStart) {
  for (const bool begun_anew : {true, false}) {
    ASSERT_TRUE(AppendAt(*log_, BatchOf({"a"})).ok());
    ASSERT_TRUE(log_->Flush().ok());
    const Offset flushed = log_->flushed_end_offset();
    ASSERT_TRUE(log_->Roll(0).ok());
    const FlushJob flush = log_->PrepareFlush();
    ASSERT_TRUE(log_->TruncateFullyAndStartAt(flushed + 100).ok());
    ASSERT_TRUE(flush.Run().ok());
    if (!begun_anew) {  // the process ended before it could make the first segment
      ASSERT_TRUE(files_.Remove("t-0/" + SegmentFileName(flushed + 100, ".log")).ok());
    }
    options_.recovery_point = flushed;  // from before
    Reopen(false);
    EXPECT_EQ(log_->end_offset(), flushed + 100);
  }
}

// Else its owner would flush for ever.
TEST_F(LogTruncateTest, WhatWasCutDuringAFlushNeedsOneMoreAtMost) {
  for (const int64_t left : {0, 1}) {
    ASSERT_TRUE(AppendAt(*log_, BatchOf({"a"})).ok());
    ASSERT_TRUE(AppendAt(*log_, BatchOf({"b"})).ok());
    const FlushJob flush = log_->PrepareFlush();
    ASSERT_TRUE(log_->TruncateTo(log_->log_start_offset() + left).ok());
    log_->CompleteFlush(flush, flush.Run());
    ASSERT_TRUE(log_->Flush().ok());
    EXPECT_FALSE(log_->needs_flush()) << left << " records are left";
  }
}

TEST_F(LogTruncateTest, BelowTheStartIsAFullTruncation) {
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(AppendAt(*log_, BatchOf({"a"})).ok());
  ASSERT_TRUE(log_->IncrementLogStartOffset(Offset(4)).ok());
  ASSERT_TRUE(log_->TruncateTo(Offset(2)).ok());
  EXPECT_EQ(log_->log_start_offset(), Offset(2));
  EXPECT_EQ(log_->end_offset(), Offset(2));
}

TEST_F(LogTruncateTest, TheStartMovesUpOnlyAndNotAboveTheEnd) {
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(AppendAt(*log_, BatchOf({"a"}), 1 + i).ok());
  EXPECT_TRUE(*log_->IncrementLogStartOffset(Offset(3)));
  EXPECT_FALSE(*log_->IncrementLogStartOffset(Offset(2)));
  EXPECT_TRUE(absl::IsOutOfRange(log_->IncrementLogStartOffset(Offset(6)).status()));
  EXPECT_EQ(log_->epochs().entries().front(), (EpochStart{LeaderEpoch(4), Offset(3)}));
  EXPECT_EQ(log_->checkpointable_log_start(), Offset(0)) << "nothing is flushed";
  ASSERT_TRUE(log_->Flush().ok());
  EXPECT_EQ(log_->checkpointable_log_start(), Offset(3));
}

TEST_F(LogTruncateTest, AFailedTruncationFailsTheLog) {
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(AppendAt(*log_, BatchOf({"a"})).ok());
  files_.set_hook([](MemoryFileSystem::Op op, const std::string&) -> absl::Status {
    return op == MemoryFileSystem::Op::kTruncate ? absl::DataLossError("EIO") : absl::OkStatus();
  });
  EXPECT_TRUE(absl::IsUnavailable(log_->TruncateTo(Offset(2))));
  files_.set_hook(nullptr);
  EXPECT_TRUE(absl::IsUnavailable(AppendAt(*log_, BatchOf({"a"})).status()));
}

TEST_F(LogTruncateTest, RecordsThatAFailedTruncationMayHaveRemovedDoNotCountAsFlushed) {
  for (const bool is_full : {false, true}) {
    for (int i = 0; i < 5; ++i) ASSERT_TRUE(AppendAt(*log_, BatchOf({"a"})).ok());
    ASSERT_TRUE(log_->Flush().ok());
    files_.set_hook([](MemoryFileSystem::Op, const std::string& path) {
      return path.ends_with(".log") ? absl::DataLossError("EIO") : absl::OkStatus();
    });
    EXPECT_FALSE(
        (is_full ? log_->TruncateFullyAndStartAt(Offset(20)) : log_->TruncateTo(Offset(2))).ok());
    EXPECT_EQ(log_->flushed_end_offset(), Offset(is_full ? 0 : 2));
    files_.set_hook(nullptr);
    Reopen(false);
  }
}

TEST_F(LogTruncateTest, WithoutSpaceForTheNoteNothingIsCut) {  // scenario G4
  for (const char* v : {"a", "b", "c"}) ASSERT_TRUE(AppendAt(*log_, BatchOf({v})).ok());
  ASSERT_TRUE(log_->Flush().ok());
  files_.set_hook([](MemoryFileSystem::Op op, const std::string&) -> absl::Status {
    return op == MemoryFileSystem::Op::kWrite ? absl::ResourceExhaustedError("full")
                                              : absl::OkStatus();
  });
  EXPECT_TRUE(absl::IsResourceExhausted(log_->TruncateTo(Offset(1))));
  EXPECT_TRUE(absl::IsResourceExhausted(log_->TruncateFullyAndStartAt(Offset(9))));
  EXPECT_EQ(RecordsOf(*log_), (Records{{0, "a"}, {1, "b"}, {2, "c"}}));
  files_.set_hook(nullptr);
  EXPECT_TRUE(log_->TruncateTo(Offset(1)).ok());
  EXPECT_EQ(RecordsOf(*log_), (Records{{0, "a"}}));
  EXPECT_EQ(AppendAt(*log_, BatchOf({"d"}), 2)->first_offset, Offset(1));
  ASSERT_TRUE(log_->Flush().ok());
  Reopen(false);  // the note that failed does not outlive its failure
  EXPECT_EQ(RecordsOf(*log_), (Records{{0, "a"}, {1, "d"}}));
}

TEST_F(LogTruncateTest, AReaderOfTruncatedBytesGetsACleanError) {  // scenario G5
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(AppendAt(*log_, BatchOf({"a"})).ok());
  const auto read = log_->Read(Offset(0), Offset(5), 1 << 20, true);
  ASSERT_TRUE(log_->TruncateTo(Offset(2)).ok());
  EXPECT_TRUE(absl::IsUnavailable(read->ToBytes().status()));
}

}  // namespace
}  // namespace quorate
