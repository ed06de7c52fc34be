#include "storage/verify_job.h"

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/damage.h"
#include "storage/log.h"
#include "storage/log_test_util.h"

namespace quorate {
namespace {

constexpr char kFirstSegment[] = "d/t-0/00000000000000000000.log";

class VerifyJobTest : public ::testing::Test {
 protected:
  // What a reader got from its offset on, until the end or a bad batch.
  struct Served {
    std::string bytes;
    std::optional<BadBatch> bad;
    int jobs = 0;
  };

  // Batches of two records each, which nothing trusts yet. Every third one is indexed.
  void Write(int count, size_t value_bytes = 8, int64_t segment_bytes = 1 << 30) {
    log_.reset();
    files_.Wipe();
    LogOpenOptions options;
    options.config.segment_bytes = segment_bytes;
    const std::string batch = BatchOf({std::string(value_bytes, 'v'), "w"});
    batch_bytes_ = std::ssize(batch);
    options.config.index_interval_bytes = static_cast<int32_t>(2 * batch_bytes_);
    log_ = *Log::Open(&files_, "d/t-0", options);
    for (int i = 0; i < count; ++i) ASSERT_TRUE(AppendAt(*log_, batch, /*epoch=*/1 + i / 5).ok());
    intact_ = files_.ReadFile(kFirstSegment).value_or("");
    log_->Distrust(Offset(0));
  }
  LogReadResult Read(Offset from, int64_t max_bytes = 1 << 20) {
    return *log_->ReadTrusted(from, log_->end_offset(), max_bytes, true, now_);
  }
  std::optional<BadBatch> Verify(Offset from, int64_t max_bytes = 1 << 20) {
    VerifyJob job = VerifyJob::For(log_->state(), from, max_bytes, now_);
    job.Run();
    return job.Complete(log_->state(), now_);
  }
  Served Serve(Offset from, int64_t max_bytes = 1 << 20) {
    Served served;
    while (from < log_->end_offset() && !(served.bad && served.bad->blocks == from)) {
      const LogReadResult read = Read(from, max_bytes);
      served.bytes += *read.ToBytes();
      from = read.next_offset;
      if (read.bytes > 0) continue;
      served.bad = Verify(from, max_bytes);
      if (++served.jobs > 1000) break;
    }
    return served;
  }
  void Flip(int64_t at, int bit) {
    files_.CorruptByte(kFirstSegment, at,
                       static_cast<char>(intact_[static_cast<size_t>(at)] ^ (1 << bit)));
  }
  std::string Batches(int64_t begin, int64_t end) const {
    return intact_.substr(static_cast<size_t>(begin * batch_bytes_),
                          static_cast<size_t>((end - begin) * batch_bytes_));
  }

  MemoryFileSystem files_;
  std::unique_ptr<Log> log_;
  std::string intact_;
  int64_t batch_bytes_ = 0;
  MonoTime now_;
};

TEST_F(VerifyJobTest, OnlyVerifiedBatchesAreReadAndTheirTrustExpires) {
  Write(10);
  EXPECT_EQ(Read(Offset(0)).bytes, 0);
  EXPECT_EQ(Serve(Offset(0)).bytes, intact_);
  now_ = now_ + TrustedBatches::kTrust - Millis(1);
  EXPECT_EQ(Read(Offset(0)).bytes, std::ssize(intact_));
  now_ = now_ + Millis(1);
  EXPECT_EQ(Read(Offset(0)).bytes, 0);
}

TEST_F(VerifyJobTest, AReaderOfTheTailNeedsNoJobAlsoAcrossRolls) {
  Write(1, 8, /*segment_bytes=*/500);
  for (int i = 0; i < 100; ++i) {
    const Offset end = log_->end_offset();
    for (int j = 0; j < 3; ++j) ASSERT_TRUE(AppendAt(*log_, BatchOf({"value"})).ok());
    log_->TrustAppended(now_);
    now_ = now_ + Millis(300);
    EXPECT_EQ(Read(end).next_offset, log_->end_offset());
  }
  EXPECT_EQ(Read(Offset(2)).bytes, 0) << "later appends do not renew the trust";
}

TEST_F(VerifyJobTest, NoFlippedBitIsServedAndTheBatchesBeforeItAre) {
  Write(12);
  for (const int64_t corrupt : {0, 3, 4, 11}) {
    for (int64_t bit = 0; bit < 8 * batch_bytes_; ++bit) {
      const int64_t at = corrupt * batch_bytes_ + bit / 8;
      Flip(at, static_cast<int>(bit % 8));
      for (int64_t first = std::max<int64_t>(corrupt - 2, 0); first <= corrupt; ++first) {
        log_->Distrust(Offset(0));
        const Served served = Serve(Offset(2 * first + bit % 2));
        ASSERT_EQ(served.bytes, Batches(first, corrupt)) << "byte " << at << ", batch " << first;
        ASSERT_TRUE(served.bad && IsDamage(served.bad->why));
        ASSERT_EQ(served.bad->place.position, corrupt * batch_bytes_) << "byte " << at;
        ASSERT_EQ(served.bad->place.next, Offset(2 * corrupt));
      }
      files_.CorruptByte(kFirstSegment, at, intact_[static_cast<size_t>(at)]);
    }
  }
}

TEST_F(VerifyJobTest, AnOffsetThatTheIndexHasCopiedIsFoundToo) {
  Write(12);
  ASSERT_TRUE(log_->Roll(0).ok() && log_->Flush().ok());
  Flip(3 * batch_bytes_ + 7, 1);  // The indexed batch at offset 6 claims offset 4.
  ASSERT_TRUE(files_.Remove("d/t-0/00000000000000000000.index").ok());
  log_->state().segments.first().CloseIdle();
  const Served served = Serve(Offset(6));
  EXPECT_EQ(served.bytes, "");
  ASSERT_TRUE(served.bad);
  EXPECT_EQ(served.bad->place.position, 3 * batch_bytes_);
}

TEST_F(VerifyJobTest, AReaderCanSkipCorruptRecords) {
  Write(12);
  for (const int64_t corrupt : {3, 4}) Flip(corrupt * batch_bytes_ + 70, 0);
  EXPECT_EQ(Serve(Offset(10)).bytes, Batches(5, 12));
}

TEST_F(VerifyJobTest, AnOffsetThatFallsIntoACompactionGapIsNotServed) {
  Write(0);
  ASSERT_TRUE(log_->FollowCompaction(Offset(100), Offset(0)).ok());
  for (const int64_t base : {0, 16, 20, 99})
    ASSERT_TRUE(log_->AppendAsFollower(StoredBatch(base, 1, {"v"}), 1000).ok());
  intact_ = *files_.ReadFile(kFirstSegment);
  batch_bytes_ = std::ssize(intact_) / 4;
  log_->Distrust(Offset(0));
  EXPECT_EQ(Serve(Offset(0)).bytes, intact_);
  log_->Distrust(Offset(0));
  Flip(batch_bytes_ + 7, 5);  // 48 instead of 16
  EXPECT_EQ(Serve(Offset(0)).bytes, Batches(0, 1));
}

TEST_F(VerifyJobTest, AnUnreadableOrMissingFileBlocksItsReaders) {
  Write(12, 8, /*segment_bytes=*/500);
  ASSERT_TRUE(log_->Flush().ok());
  files_.FailReads(kFirstSegment);
  EXPECT_TRUE(Serve(Offset(0)).bad);
  files_.MendReads(kFirstSegment);
  log_->state().segments.CloseSealed();
  ASSERT_TRUE(files_.Remove(kFirstSegment).ok());
  const Served served = Serve(Offset(0));
  ASSERT_TRUE(served.bad);
  EXPECT_TRUE(absl::IsNotFound(served.bad->why));
}

TEST_F(VerifyJobTest, NothingCountsAfterATruncation) {
  Write(10);
  VerifyJob job = VerifyJob::For(log_->state(), Offset(0), 1 << 20, now_);
  job.Run();
  ASSERT_TRUE(log_->TruncateTo(Offset(10)).ok());
  EXPECT_FALSE(job.Complete(log_->state(), now_));
  EXPECT_EQ(Read(Offset(0)).bytes, 0);
  EXPECT_EQ(Serve(Offset(0)).bytes, Batches(0, 5));
  ASSERT_TRUE(log_->TruncateTo(Offset(4)).ok());
  EXPECT_EQ(Read(Offset(0)).bytes, 0);
}

TEST_F(VerifyJobTest, ItWorksAheadOnlyOfASteadyReader) {
  constexpr int64_t kRead = 200'000;
  Write(300, 10'000, /*segment_bytes=*/1 << 20);
  EXPECT_FALSE(Verify(Offset(0), kRead));
  EXPECT_LT(Read(Offset(0), INT32_MAX).bytes, kRead + batch_bytes_);
  for (Offset at = Read(Offset(0), kRead).next_offset; at < log_->end_offset();
       at = Read(at, kRead).next_offset) {
    EXPECT_FALSE(Verify(at, kRead));
    const LogReadResult ready = Read(at, INT32_MAX);
    ASSERT_TRUE(ready.bytes > 2 * kRead || ready.next_offset == log_->end_offset()) << at;
  }
}

}  // namespace
}  // namespace quorate
