// The only replica of a partition opens with flushed batches that are corrupt.
#include "storage/verify/corrupt_range.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "base/status_macros.h"
#include "storage/damage.h"
#include "storage/log.h"
#include "storage/log_test_util.h"

namespace quorate {
namespace {

class CorruptRangeTest : public testing::Test {
 protected:
  static constexpr char kSegment[] = "data/t-0/00000000000000000000.log";

  absl::Status Open(bool clean) {
    log_.reset();
    LogOpenOptions options;
    options.config.flush_mark = true;
    options.clean_shutdown = clean;
    options.is_only_replica = is_only_replica_;
    Q_ASSIGN_OR_RETURN(log_, Log::Open(files_.get(), "data/t-0", options));
    return absl::OkStatus();
  }
  // Stores one batch after the other in a new log, stops it, and flips a bit in one of them.
  void Store(const std::vector<std::string>& batches, bool clean, size_t batch, size_t byte) {
    log_.reset();
    files_ = std::make_unique<MemoryFileSystem>();
    ASSERT_TRUE(Open(true).ok());
    for (size_t i = 0; i < batches.size(); ++i) {
      const bool is_marker = RecordBatchView::Parse(batches[i])->is_control();
      ASSERT_TRUE(AppendAt(*log_, batches[i], static_cast<int32_t>(1 + i / 2),
                           is_marker ? AppendOrigin::kCoordinator : AppendOrigin::kClient)
                      .ok());
      if (i < batch) byte += batches[i].size();
    }
    ASSERT_TRUE((clean ? log_->Close(true) : log_->Flush()).ok());
    log_.reset();
    files_->CorruptByte(kSegment, static_cast<int64_t>(byte),
                        static_cast<char>((*files_->ReadFile(kSegment))[byte] ^ 4));
  }
  static std::vector<std::string> Transaction() {
    return {ProducerBatchOf(7, 0, 0, 1, true), ProducerBatchOf(7, 0, 1, 1, true),
            BuildEndTransactionMarker(ProducerId(7), ProducerEpoch(0), false, 0, 1000)};
  }

  std::unique_ptr<MemoryFileSystem> files_;
  std::unique_ptr<Log> log_;
  bool is_only_replica_ = true;
};

TEST_F(CorruptRangeTest, NoFlippedBitKeepsTheLogClosedOrChangesItsOffsets) {
  const std::string batch = BatchOf({"a", "b"});
  for (const bool clean : {false, true}) {
    for (size_t at = 0; at < 3 * batch.size(); ++at) {
      SCOPED_TRACE(testing::Message() << "clean " << clean << ", byte " << at);
      Store({batch, batch, batch}, clean, 0, at);
      ASSERT_EQ(Open(clean), absl::OkStatus());
      ASSERT_EQ(log_->end_offset(), Offset(6));
      ASSERT_TRUE(AppendAt(*log_, BatchOf({"c"}), 2).ok());
      ASSERT_TRUE(log_->Flush().ok());
      ASSERT_EQ(Open(false), absl::OkStatus());
      ASSERT_EQ(log_->recovery().bytes_cut, 0);
      ASSERT_THAT(RecordsOf(*log_, Offset(6)), testing::ElementsAre(testing::Pair(6, "c")));
    }
  }
}

TEST_F(CorruptRangeTest, TheBatchesAroundItStayReadableAndTheFileUnchanged) {
  const std::string batch = BatchOf({"a", "b"});
  Store({batch, batch, BatchOf({"c"}), batch}, false, 1, /*length*/ 10);
  const std::string stored = *files_->ReadFile(kSegment);
  ASSERT_TRUE(Open(false).ok());
  ASSERT_EQ(log_->recovery().corrupt.size(), 1U);
  EXPECT_EQ(log_->recovery().corrupt[0].first, Offset(2));
  EXPECT_EQ(log_->recovery().corrupt[0].next, Offset(4));
  EXPECT_EQ(RecordsOf(*log_, Offset(4)).size(), 3U);
  EXPECT_EQ(*files_->ReadFile(kSegment), stored);
}

TEST_F(CorruptRangeTest, ACorruptBatchInATransactionDoesNotHideItsAbort) {
  Store(Transaction(), false, 1, 65);
  ASSERT_TRUE(Open(false).ok());
  EXPECT_EQ(log_->AbortedTransactions(Offset(0), Offset(3))->size(), 1U);
}

TEST_F(CorruptRangeTest, TheOutcomeOfATransactionIsNeverGuessed) {
  for (size_t byte = 0; byte < Transaction().back().size(); ++byte) {
    Store(Transaction(), false, 2, byte);
    EXPECT_TRUE(IsDamage(Open(false))) << byte;
  }
}

TEST_F(CorruptRangeTest, ALogThatCanBeReplacedStaysClosed) {
  is_only_replica_ = false;
  Store({BatchOf({"a"}), BatchOf({"b"})}, false, 0, 65);
  EXPECT_TRUE(absl::IsDataLoss(Open(false)));
}

}  // namespace
}  // namespace quorate
