#include "storage/zeros_ahead.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "storage/log.h"
#include "storage/log_test_util.h"
#include "storage/segment.h"

namespace quorate {
namespace {

constexpr int64_t kBlock = 4096;

class ZerosAheadTest : public ::testing::Test {
 protected:
  ZerosAheadTest() {
    EXPECT_TRUE(files_.CreateDirectories("d").ok() && files_.SyncDirectory(".").ok());
    options_.config.zero_block_bytes = kBlock;
    options_.config.flush_mark = true;
    EXPECT_TRUE(Open(/*clean=*/true).ok());
  }

  absl::Status Open(bool clean) {
    log_.reset();
    files_.Kill();
    options_.clean_shutdown = clean;
    auto log = Log::Open(&files_, "d/t-0", options_);
    if (!log.ok()) return log.status();
    log_ = *std::move(log);
    return absl::OkStatus();
  }
  // `pause`: between two of them.
  absl::Status Append(int count, size_t bytes = 1000, WallMillis pause = 0) {
    absl::Status status;
    for (int i = 0; i < count && status.ok(); ++i) {
      const std::string batch = BatchOf({std::string(bytes, 'v')});
      status = AppendAt(*log_, batch, 1, AppendOrigin::kClient, now_ += pause).status();
    }
    return status;
  }
  int64_t FileSize() { return std::ssize(*files_.ReadFile(first_)); }

  const std::string first_ = "d/t-0/" + SegmentFileName(Offset(0), ".log");
  MemoryFileSystem files_;
  LogOpenOptions options_;
  std::unique_ptr<Log> log_;
  WallMillis now_ = 1000;
};

TEST_F(ZerosAheadTest, TheyFollowSmallWritesOfAFastLogAndNobodyReadsThem) {
  ASSERT_TRUE(Append(10).ok());
  EXPECT_EQ(FileSize(), 3 * kBlock);
  EXPECT_EQ(log_->Read(Offset(0), Offset(10), 1 << 20, true)->bytes, log_->size_bytes());
  EXPECT_EQ(RecordsOf(*log_).size(), 10u);
}

TEST_F(ZerosAheadTest, SlowLogsAndLargeWritesGetNone) {
  ASSERT_TRUE(Append(10, 1000, ZerosAhead::kFastMs / 2).ok());
  EXPECT_EQ(FileSize(), log_->size_bytes());
  ASSERT_TRUE(Append(3, kBlock).ok());
  EXPECT_EQ(FileSize(), log_->size_bytes());
}

TEST_F(ZerosAheadTest, ARollCutsThemOff) {
  ASSERT_TRUE(Append(10).ok() && log_->Roll(now_).ok());
  EXPECT_EQ(FileSize(), log_->size_bytes());
}

TEST_F(ZerosAheadTest, ACleanStopCutsThemOffDurably) {
  ASSERT_TRUE(Append(10).ok() && log_->Flush().ok() && log_->Close(true).ok());
  const int64_t size = log_->size_bytes();
  SeededRandom random(1);
  files_.Crash(random);
  EXPECT_EQ(FileSize(), size);
}

TEST_F(ZerosAheadTest, AStartAfterAKillCutsThemOffAndTellsOfNoLoss) {
  ASSERT_TRUE(Append(10).ok() && Open(/*clean=*/false).ok());
  EXPECT_EQ(log_->end_offset(), Offset(10));
  EXPECT_EQ(FileSize(), log_->size_bytes());
  EXPECT_EQ(log_->recovery().bytes_cut, 0);
}

TEST_F(ZerosAheadTest, AFlushedBatchThatHasBecomeZerosIsDamage) {
  ASSERT_TRUE(Append(9).ok());
  const int64_t last = log_->size_bytes();
  ASSERT_TRUE(Append(1).ok() && log_->Flush().ok());
  for (int64_t at = last; at < log_->size_bytes(); ++at) files_.CorruptByte(first_, at, 0);
  EXPECT_TRUE(absl::IsDataLoss(Open(/*clean=*/false)));
}

TEST_F(ZerosAheadTest, ALogWhoseZerosCannotBeCutNeitherRollsNorStopsCleanly) {
  ASSERT_TRUE(Append(10).ok());
  files_.set_hook([this](MemoryFileSystem::Op, const std::string& path) {
    return path == first_ ? absl::ResourceExhaustedError("no space") : absl::OkStatus();
  });
  EXPECT_FALSE(log_->Roll(now_).ok());
  EXPECT_FALSE(log_->Close(true).ok());
  ASSERT_TRUE(Open(/*clean=*/false).ok());
  EXPECT_EQ(RecordsOf(*log_).size(), 10u);
}

TEST_F(ZerosAheadTest, TheyCostAFullDiskNoRecord) {
  constexpr int64_t kCapacity = 100'000;
  files_.set_capacity(kCapacity);
  EXPECT_TRUE(absl::IsResourceExhausted(Append(1000)));
  const Offset end = log_->end_offset();
  options_.config.zero_block_bytes = 0;
  ASSERT_TRUE(Open(/*clean=*/false).ok());
  EXPECT_EQ(log_->end_offset(), end);
  EXPECT_TRUE(absl::IsResourceExhausted(Append(1)));
  files_.set_capacity(2 * kCapacity);
  ASSERT_TRUE(Append(10).ok() && Open(/*clean=*/false).ok());
  EXPECT_EQ(log_->end_offset(), end + 10);
}

TEST_F(ZerosAheadTest, AFullSegmentRollsWithoutACutWhichWouldWaitForTheDisk) {
  LogConfig config = log_->config();
  config.segment_bytes = 1'000'000;
  log_->UpdateConfig(config);
  int cuts = 0;
  files_.set_hook([&](MemoryFileSystem::Op op, const std::string& path) {
    if (op == MemoryFileSystem::Op::kTruncate && !files_.ReadFile(path)->empty()) ++cuts;
    return absl::OkStatus();
  });
  ASSERT_TRUE(Append(3000).ok());
  EXPECT_EQ(log_->segment_count(), 4u);
  EXPECT_EQ(cuts, 0);
  EXPECT_EQ(FileSize(), log_->SegmentSizes().begin()->second);
}

}  // namespace
}  // namespace quorate
