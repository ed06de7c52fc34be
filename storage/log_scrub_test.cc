// Scrubbing finds damage where it is, mending puts back what another replica has (scenario G21).
#include <gtest/gtest.h>

#include "storage/damage.h"
#include "storage/log.h"
#include "storage/log_test_util.h"

namespace quorate {
namespace {

constexpr char kDir[] = "data/t-0";
constexpr char kFirst[] = "data/t-0/00000000000000000000.log";
constexpr int64_t kPiece = 100;  // more than one batch, less than two

// Fields of a batch by their first byte.
constexpr int64_t kBaseOffset = 7;  // the lowest byte
constexpr int64_t kLength = 9;
constexpr int64_t kEpoch = 15;
constexpr int64_t kLastOffsetDelta = 23;  // its highest byte
constexpr int64_t kPayload = 65;

class LogScrubTest : public testing::Test {
 protected:
  // Two segments of four batches each, one record in a batch; all flushed.
  void SetUp() override {
    options_.topic_id = Uuid::FromBytes("0123456789abcdef");
    auto log = Log::Open(&files_, kDir, options_);
    ASSERT_TRUE(log.ok()) << log.status();
    log_ = *std::move(log);
    for (int i = 0; i < 8; ++i) {
      if (i == 4) {
        ASSERT_TRUE(log_->Roll(0).ok());
      }
      ASSERT_TRUE(AppendAt(*log_, BatchOf({"abcdefgh"})).ok());
    }
    ASSERT_TRUE(log_->Flush().ok());
    whole_ = *files_.ReadFile(kFirst);
  }

  static int64_t BatchBytes() { return static_cast<int64_t>(BatchOf({"abcdefgh"}).size()); }
  void Flip(int batch, int64_t byte) {
    const int64_t at = batch * BatchBytes() + byte;
    files_.CorruptByte(kFirst, at, static_cast<char>(whole_[static_cast<size_t>(at)] ^ 4));
  }
  // The batches from `from` on, as another replica sends them.
  std::string_view Others(int from) const {
    return std::string_view(whole_).substr(static_cast<size_t>(from * BatchBytes()));
  }

  // Reads on from place_ to the end, or to what is damaged.
  absl::Status Scrub(Offset upper = Offset(100)) {
    while (true) {
      auto job = log_->PrepareScrub(place_, upper, piece_);
      if (!job.ok()) return job.status();
      if (!job->has_value()) return absl::OkStatus();
      const absl::Status status = (*job)->Run();
      place_ = (*job)->place();
      read_ += (*job)->bytes_read();
      if (!status.ok()) return status;
    }
  }

  MemoryFileSystem files_;
  LogOpenOptions options_;
  std::unique_ptr<Log> log_;
  std::string whole_;  // what the first segment holds
  ScrubPlace place_;
  int64_t piece_ = kPiece;
  int64_t read_ = 0;
};

TEST_F(LogScrubTest, ReadsASoundLogFromItsStartToItsEnd) {
  ASSERT_TRUE(Scrub().ok());
  EXPECT_EQ(read_, log_->size_bytes());
  EXPECT_EQ(place_.next, Offset(8));
  EXPECT_EQ(place_.segment, Offset(4));
}

TEST_F(LogScrubTest, OnePieceMayTakeInSeveralSegments) {
  auto job = log_->PrepareScrub(place_, Offset(100), 1 << 20);
  ASSERT_TRUE(job.ok() && job->has_value());
  ASSERT_TRUE((*job)->Run().ok());
  EXPECT_EQ((*job)->bytes_read(), log_->size_bytes());
  EXPECT_EQ((*job)->place().next, Offset(8));
  Flip(2, kPayload);
  piece_ = 1 << 20;
  EXPECT_TRUE(IsDamage(Scrub()));
  EXPECT_EQ(place_.next, Offset(2));
}

TEST_F(LogScrubTest, LooksOnlyAtWhatIsFlushedAndBelowTheBound) {
  ASSERT_TRUE(AppendAt(*log_, BatchOf({"abcdefgh"})).ok());
  ASSERT_TRUE(Scrub(Offset(6)).ok());
  EXPECT_EQ(place_.next, Offset(6));
  ASSERT_TRUE(Scrub().ok());
  EXPECT_EQ(place_.next, Offset(8));
  ASSERT_TRUE(log_->Flush().ok());
  ASSERT_TRUE(Scrub().ok());
  EXPECT_EQ(place_.next, Offset(9)) << "it goes on where it ended";
}

TEST_F(LogScrubTest, TellsWhichBatchIsDamaged) {
  for (const int64_t byte : {kBaseOffset, kLength, kEpoch, kPayload}) {
    Flip(2, byte);
    place_ = {};
    const absl::Status status = Scrub();
    EXPECT_TRUE(IsDamage(status)) << byte << ": " << status;
    EXPECT_EQ(place_.next, Offset(2)) << byte;
    EXPECT_EQ(place_.position, 2 * BatchBytes()) << byte;
    files_.CorruptByte(kFirst, 2 * BatchBytes() + byte,
                       whole_[static_cast<size_t>(2 * BatchBytes() + byte)]);
  }
  place_ = {};
  EXPECT_TRUE(Scrub().ok());
}

// A batch that says it ends before its first record must not be taken for a gap.
TEST_F(LogScrubTest, ReadersDoNotGoPastADamagedBatch) {
  for (const int batch : {2, 3}) {  // one within the segment and its last one
    files_.CorruptByte(kFirst, batch * BatchBytes() + kLastOffsetDelta, '\x80');
    EXPECT_TRUE(IsDamage(log_->Read(Offset(batch), Offset(8), 1000, true).status())) << batch;
    EXPECT_TRUE(IsDamage(log_->Read(Offset(1), Offset(batch), 1000, true).status()))
        << "what lies above the bound might be given out";
    EXPECT_TRUE(log_->Read(Offset(4), Offset(8), 1000, true).ok());
    files_.CorruptByte(kFirst, batch * BatchBytes() + kLastOffsetDelta, '\0');
  }
  EXPECT_TRUE(log_->Read(Offset(2), Offset(8), 1000, true).ok());
}

// A batch that says it ends before the log start must not be passed over as one of those below it.
TEST_F(LogScrubTest, FindsDamageInTheFirstBatchAboveTheLogStart) {
  ASSERT_TRUE(log_->IncrementLogStartOffset(Offset(2)).ok());
  ASSERT_TRUE(Scrub().ok());
  EXPECT_EQ(read_, 6 * BatchBytes()) << "what lies below is nobody's";
  files_.CorruptByte(kFirst, 2 * BatchBytes() + kLastOffsetDelta, '\x80');
  place_ = {};
  EXPECT_TRUE(IsDamage(Scrub()));
  EXPECT_EQ(place_.next, Offset(2));
}

TEST_F(LogScrubTest, AFileThatCannotBeReadIsALossToo) {
  files_.FailReads(kFirst);
  const absl::Status status = Scrub();
  EXPECT_TRUE(absl::IsDataLoss(status)) << status;
  EXPECT_EQ(place_.next, Offset(0));
}

TEST_F(LogScrubTest, AfterATruncationTheSegmentIsReadFromItsStart) {
  ASSERT_TRUE(Scrub(Offset(6)).ok());
  ASSERT_TRUE(log_->TruncateTo(Offset(5)).ok());
  ASSERT_TRUE(AppendAt(*log_, BatchOf({"of another length"}), 2).ok());
  ASSERT_TRUE(AppendAt(*log_, BatchOf({"b"}), 2).ok());
  ASSERT_TRUE(log_->Flush().ok());
  EXPECT_TRUE(Scrub().ok());
  EXPECT_EQ(place_.next, Offset(7));
}

TEST_F(LogScrubTest, GoesOnWithTheNextSegmentWhereOneIsGone) {
  ASSERT_TRUE(Scrub(Offset(2)).ok());
  ASSERT_TRUE(log_->IncrementLogStartOffset(Offset(4)).ok());
  ASSERT_TRUE(log_->DeleteOldSegments({}, 0).ok());
  read_ = 0;
  ASSERT_TRUE(Scrub().ok());
  EXPECT_EQ(read_, 4 * BatchBytes());
}

TEST_F(LogScrubTest, MendsTheDamagedBatchForGood) {
  for (const int64_t byte : {kBaseOffset, kLength, kEpoch, kPayload}) {
    Flip(2, byte);
    place_ = {};
    ASSERT_FALSE(Scrub().ok()) << byte;
    const auto to_sync = log_->Mend(place_, Others(2));
    ASSERT_TRUE(to_sync.ok()) << byte << ": " << to_sync.status();
    ASSERT_NE(*to_sync, nullptr);
    ASSERT_TRUE((*to_sync)->Sync().ok());
    EXPECT_TRUE(Scrub().ok()) << byte;
  }
  log_.reset();
  SeededRandom random(1);
  files_.Crash(random);
  EXPECT_EQ(*files_.ReadFile(kFirst), whole_);
}

TEST_F(LogScrubTest, MendsDamagedNeighboursTogether) {
  Flip(1, kLength);
  Flip(2, kBaseOffset);
  Flip(3, kLength);  // the last one of its segment
  ASSERT_FALSE(Scrub().ok());
  EXPECT_TRUE(
      absl::IsFailedPrecondition(log_->Mend(place_, Others(1).substr(0, 2 * kPiece)).status()));
  ASSERT_TRUE(log_->Mend(place_, Others(1)).ok());
  EXPECT_TRUE(Scrub().ok());
  EXPECT_EQ(*files_.ReadFile(kFirst), whole_);
}

// What the active segment had is flushed with its other records.
TEST_F(LogScrubTest, AMendedActiveSegmentIsFlushedWithTheLog) {
  const std::string last = "data/t-0/00000000000000000004.log";
  const std::string whole = *files_.ReadFile(last);
  files_.CorruptByte(last, kPayload, '!');
  ASSERT_FALSE(Scrub().ok());
  ASSERT_EQ(place_.next, Offset(4));
  const auto to_sync = log_->Mend(place_, whole);
  ASSERT_TRUE(to_sync.ok());
  EXPECT_EQ(*to_sync, nullptr);
  EXPECT_TRUE(log_->needs_flush());
  ASSERT_TRUE(log_->Flush().ok());
  log_.reset();
  SeededRandom random(1);
  files_.Crash(random);
  EXPECT_EQ(*files_.ReadFile(last), whole);
}

TEST_F(LogScrubTest, GoesOnBehindWhatStaysDamaged) {
  options_.config.index_interval_bytes = 0;  // of the second log: an entry for each batch
  options_.clean_shutdown = true;
  log_ = *Log::Open(&files_, "data/u-0", options_);
  for (int i = 0; i < 4; ++i) ASSERT_TRUE(AppendAt(*log_, BatchOf({"abcdefgh"})).ok());
  ASSERT_TRUE(log_->Flush().ok());
  files_.CorruptByte("data/u-0/00000000000000000000.log", BatchBytes() + kLength, '!');
  ASSERT_FALSE(Scrub().ok());
  place_ = log_->Behind(place_);
  EXPECT_EQ(place_.next, Offset(2));
  EXPECT_TRUE(Scrub().ok());
  EXPECT_EQ(place_.next, Offset(4));
}

// Retention by time must not take a segment for as old as what lies before its damage.
TEST_F(LogScrubTest, DamageMakesNoSegmentOlder) {
  log_ = *Log::Open(&files_, "data/v-0", options_);
  ASSERT_TRUE(AppendAt(*log_, BatchOf({"abcdefgh"}, 1000)).ok());
  ASSERT_TRUE(AppendAt(*log_, BatchOf({"abcdefgh"}, 9000)).ok());
  ASSERT_TRUE(log_->Roll(0).ok());
  ASSERT_TRUE(AppendAt(*log_, BatchOf({"abcdefgh"}, 9500)).ok());
  ASSERT_TRUE(log_->Flush().ok());
  files_.CorruptByte("data/v-0/00000000000000000000.log", BatchBytes() + kLength, '!');
  EXPECT_FALSE(log_->Read(Offset(1), Offset(2), 100, true).ok());
  RetentionPolicy policy;
  policy.retention_ms = 5000;
  policy.bound = Offset(3);
  ASSERT_TRUE(log_->DeleteOldSegments(policy, 10'000).ok());
  EXPECT_EQ(log_->segment_count(), 2u);
  ASSERT_TRUE(log_->DeleteOldSegments(policy, 20'000).ok());
  EXPECT_EQ(log_->log_start_offset(), Offset(3));
}

TEST_F(LogScrubTest, TakesNothingThatDoesNotBelongThere) {
  Flip(2, kPayload);
  ASSERT_FALSE(Scrub().ok());
  const std::string damaged = *files_.ReadFile(kFirst);
  std::string rotten(Others(2));
  rotten[kPayload] = '!';
  EXPECT_TRUE(absl::IsDataLoss(log_->Mend(place_, rotten).status()));
  EXPECT_TRUE(absl::IsFailedPrecondition(log_->Mend(place_, Others(1)).status()))
      << "another offset";
  EXPECT_TRUE(absl::IsFailedPrecondition(
      log_->Mend(place_, StoredBatch(2, 7, {"abcdefgh"}).view()).status()))
      << "another epoch";
  EXPECT_TRUE(
      absl::IsFailedPrecondition(log_->Mend(place_, StoredBatch(2, 1, {"short"}).view()).status()))
      << "another size";
  EXPECT_TRUE(absl::IsFailedPrecondition(log_->Mend(place_, "").status()));
  EXPECT_EQ(*files_.ReadFile(kFirst), damaged);
  ASSERT_TRUE(log_->TruncateTo(Offset(7)).ok());
  EXPECT_TRUE(absl::IsAborted(log_->Mend(place_, Others(2)).status()));
}

TEST_F(LogScrubTest, InACompactedPartOnlyTheSameBatchRepairsOne) {
  ASSERT_TRUE(log_->FollowCompaction(Offset(100), Offset(0)).ok());
  for (const int64_t byte : {kLength, kEpoch, /*CRC*/ int64_t{18}, kPayload}) {
    place_ = {};
    Flip(2, byte);
    ASSERT_TRUE(absl::IsDataLoss(Scrub())) << byte;
    const SharedBytes other_records = StoredBatch(2, 1, {"ABCDEFGH"});
    EXPECT_TRUE(absl::IsFailedPrecondition(log_->Mend(place_, other_records.view()).status()));
    EXPECT_TRUE(log_->Mend(place_, Others(1)).ok()) << byte;
    EXPECT_EQ(*files_.ReadFile(kFirst), whole_) << byte;
  }
}

}  // namespace
}  // namespace quorate
