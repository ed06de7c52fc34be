#include "storage/load_job.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "base/random.h"
#include "storage/log.h"
#include "storage/log_test_util.h"

namespace quorate {
namespace {

class LoadJobTest : public ::testing::Test {
 protected:
  // Batches of one record each, none of which is in memory.
  void Write(int count, int64_t least_bytes, int64_t most_bytes, int64_t segment_bytes) {
    log_.reset();
    files_.Wipe();
    ASSERT_TRUE(files_.CreateDirectories("d").ok());
    LogOpenOptions options;
    options.config.segment_bytes = segment_bytes;
    log_ = *Log::Open(&files_, "d/t-0", options);
    for (int i = 0; i < count; ++i) {
      const auto bytes = static_cast<size_t>(random_.Between(least_bytes, most_bytes));
      ASSERT_TRUE(AppendAt(*log_, BatchOf({std::string(bytes, 'v')})).ok());
    }
    ASSERT_TRUE(log_->Flush().ok());
    Forget();
  }
  void Forget() {
    files_.DropPages();
    now_ = now_ + WarmBytes::kIndexTrust;
  }
  // Runs jobs until the read needs none, and returns how many it needed. `ahead`: also the one that
  // it does not need.
  int Load(Offset from, int64_t max_bytes, bool ahead = false) {
    for (int needed = 0;; ++needed) {
      LoadJob job = log_->PrepareLoad(from, max_bytes, now_);
      if (job.is_needed() || (ahead && !job.empty())) {
        job.Run();
        now_ = now_ + job_takes_;
        log_->CompleteLoad(job, now_);
      }
      if (!job.is_needed() || needed > 20) return needed;
    }
  }
  Offset ReadAndSend(Offset from, int64_t max_bytes) {
    const LogReadResult read = *log_->Read(from, log_->end_offset(), max_bytes, true);
    EXPECT_TRUE(read.ToBytes().ok());
    return read.next_offset;
  }

  SeededRandom random_{1};
  MemoryFileSystem files_;
  std::unique_ptr<Log> log_;
  MonoTime now_;
  Micros job_takes_{0};
};

TEST_F(LoadJobTest, AReadWithoutItWaitsForTheDisk) {
  Write(10, 1000, 1000, 1 << 20);
  ReadAndSend(Offset(0), 1);
  EXPECT_GT(files_.cold_reads(), 0u);
}

TEST_F(LoadJobTest, AfterItNoReadWaitsWhateverTheSizes) {
  for (int round = 0; round < 40; ++round) {
    const int64_t batch = int64_t{100} << random_.Between(0, 13);
    const int count = static_cast<int>(std::min<int64_t>((12 << 20) / batch, 2000));
    Write(count, 1, batch, (batch + 100) << random_.Between(2, 10));
    for (int i = 0; i < 20; ++i) {
      const Offset from(random_.Between(0, count - 1));
      const int64_t max_bytes = int64_t{1} << random_.Between(0, 21);
      ASSERT_LE(Load(from, max_bytes), 2) << round;
      ReadAndSend(from, max_bytes);
      ASSERT_EQ(files_.cold_reads(), 0u) << "round " << round << ", read " << i;
      if (i % 2 == 0) Forget();
    }
  }
}

TEST_F(LoadJobTest, ItStaysAheadOfAReaderAcrossSegments) {
  Write(1000, 16'000, 16'000, 3 << 20);
  int needed = 0;
  for (Offset at(0); at < log_->end_offset(); at = ReadAndSend(at, 50'000)) {
    needed += Load(at, 50'000, /*ahead=*/true);
  }
  EXPECT_EQ(needed, 1);
  EXPECT_EQ(files_.cold_reads(), 0u);
}

TEST_F(LoadJobTest, ItLoadsLittleMoreThanWasAskedFor) {
  Write(1000, 16'000, 16'000, 1 << 30);
  Load(Offset(500), 50'000, /*ahead=*/true);
  EXPECT_TRUE(log_->PrepareLoad(Offset(490), 1, now_).is_needed());
  EXPECT_TRUE(log_->PrepareLoad(Offset(530), 1, now_).is_needed());
}

TEST_F(LoadJobTest, AReaderOfTheTailNeedsNone) {
  Write(10, 1000, 1000, 1 << 30);
  for (int i = 0; i < 100; ++i) {
    const Offset end = log_->end_offset();
    ASSERT_TRUE(AppendAt(*log_, BatchOf({std::string(10'000, 'v')})).ok());
    EXPECT_TRUE(log_->PrepareLoad(end, 1 << 20, now_).empty());
    now_ = now_ + Millis(300);
  }
}

TEST_F(LoadJobTest, JobsThatTakeLongerThanNotesLastStillComeToAnEnd) {
  Write(200, 1000, 1000, 5000);
  job_takes_ = 2 * WarmBytes::kTrust;
  EXPECT_LE(Load(Offset(1), 100'000), 2);
}

TEST_F(LoadJobTest, ItMayOutliveItsSegments) {
  Write(200, 1000, 1000, 5000);
  LoadJob job = log_->PrepareLoad(Offset(0), 1 << 20, now_);
  ASSERT_TRUE(log_->TruncateFullyAndStartAt(Offset(500)).ok());
  const int64_t changes = files_.operations();
  job.Run();
  log_->CompleteLoad(job, now_);
  EXPECT_EQ(files_.operations(), changes);
  EXPECT_TRUE(log_->PrepareLoad(Offset(0), 1, now_).empty());
}

TEST_F(LoadJobTest, AReaderThatAsksAgainMuchLaterNeedsNoMore) {
  Write(200, 1000, 1000, 50'000);
  Load(Offset(1), 1000);
  now_ = now_ + std::chrono::minutes(5);
  EXPECT_EQ(Load(Offset(1), 1000), 0);
}

TEST_F(LoadJobTest, AReaderOfTheTailNeedsNoneAfterARoll) {
  Write(0, 1, 1, 1 << 30);
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(AppendAt(*log_, BatchOf({"v"})).ok());
  EXPECT_EQ(Load(Offset(0), 1), 0);
  ASSERT_TRUE(log_->Roll(1000).ok() && log_->Flush().ok());
  EXPECT_EQ(Load(Offset(1), 1), 0);
}

}  // namespace
}  // namespace quorate
