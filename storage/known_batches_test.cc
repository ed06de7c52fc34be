#include "storage/known_batches.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "storage/log.h"
#include "storage/log_test_util.h"
#include "storage/segment.h"

namespace quorate {
namespace {

class KnownBatchesTest : public ::testing::Test {
 protected:
  KnownBatchesTest() {
    EXPECT_TRUE(files_.CreateDirectories("d").ok());
    log_ = *Log::Open(&files_, "d/t-0", {});
  }
  // Of two records each.
  void Append(int count, size_t bytes) {
    for (int i = 0; i < count; ++i) {
      EXPECT_TRUE(AppendAt(*log_, BatchOf({std::string(bytes, 'v'), "w"})).ok());
    }
  }
  // The offset behind what is read; -1: an error.
  int64_t Next(int64_t from, int64_t max_bytes, int64_t upper = INT64_MAX) {
    const auto read = log_->Read(Offset(from), Offset(upper), max_bytes, true);
    return read.ok() ? read->next_offset.value() : -1;
  }
  void FailReads() { files_.FailReads("d/t-0/" + SegmentFileName(Offset(0), ".log")); }

  MemoryFileSystem files_;
  std::unique_ptr<Log> log_;
};

TEST_F(KnownBatchesTest, TheTailIsFoundWithoutReadingTheFile) {
  Append(100, 1000);
  FailReads();
  EXPECT_EQ(Next(151, 1 << 20), 200);
  EXPECT_EQ(Next(150, 2500), 154);
  EXPECT_EQ(Next(150, 1 << 20, /*upper=*/161), 160);
  EXPECT_EQ(Next(10, 1 << 20), -1);
}

TEST_F(KnownBatchesTest, AReaderGoesOnWhereItHasStopped) {
  Append(100, 1000);
  EXPECT_EQ(Next(10, 2500), 14);
  FailReads();
  EXPECT_EQ(Next(14, 1), 16);
}

TEST_F(KnownBatchesTest, WhatWasCutOffIsForgotten) {
  Append(100, 1000);
  EXPECT_EQ(Next(10, 2500), 14);
  ASSERT_TRUE(log_->TruncateTo(Offset(8)).ok());
  Append(100, 10);
  EXPECT_EQ(RecordsOf(*log_, Offset(10)).front().second, std::string(10, 'v'));
  EXPECT_EQ(RecordsOf(*log_, Offset(190)).size(), 18u);
}

TEST_F(KnownBatchesTest, ABatchWithADamagedOffsetDoesNotTakeThePlaceOfAnother) {
  Append(200, 100);
  const auto position = [this](int64_t offset) {
    return log_->Read(Offset(offset), log_->end_offset(), 1, true)->slices.front().offset;
  };
  const int64_t size = log_->size_bytes() / 200;
  files_.CorruptByte("d/t-0/" + SegmentFileName(Offset(0), ".log"), 70 * size + 7, 140 ^ 128);
  static_cast<void>(Next(136, 2 * size + 1));
  EXPECT_EQ(position(12), 6 * size);
}

TEST(KnownBatches, AHeaderWithImpossibleOffsetsIsNotKept) {
  KnownBatches known(Offset(100));
  known.NoteFound({0, 80, Offset(99), Offset(120)});
  known.NoteFound({80, 80, Offset(121), Offset(INT64_MAX)});
  EXPECT_FALSE(known.Across(0) || known.Across(80) || known.Holding(Offset(121)));
}

}  // namespace
}  // namespace quorate
