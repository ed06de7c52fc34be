#include "storage/read_back.h"

#include <gtest/gtest.h>

#include <iterator>
#include <string>

#include "storage/log_test_util.h"

namespace quorate {
namespace {

// Segments with batches of one record each, as a log that was not closed leaves them.
class ReadBackTest : public testing::Test {
 protected:
  ReadBackTest() { EXPECT_TRUE(files_.CreateDirectories("d").ok()); }

  // Adds a segment; `epochs`: of its batches.
  Segment& Add(int64_t base, const std::vector<int32_t>& epochs, int64_t first) {
    const std::string path = "d/" + SegmentFileName(Offset(base), ".log");
    const auto file = *files_.Open(path, OpenMode::kCreateFresh);
    int64_t position = 0;
    for (const int32_t epoch : epochs) {
      const SharedBytes batch = StoredBatch(first++, epoch, {"value"});
      const std::string_view bytes = batch.view();
      EXPECT_TRUE(file->WriteAt(position, {&bytes, 1}).ok());
      position += static_cast<int64_t>(bytes.size());
    }
    segments_[Offset(base)] = *Segment::Load(&files_, "d", Offset(base), Offset(base));
    return *segments_[Offset(base)];
  }
  Segment& Add(int64_t base, const std::vector<int32_t>& epochs) { return Add(base, epochs, base); }

  MemoryFileSystem files_;
  const LogConfig config_;
  Segments segments_;
  LeaderEpochCache epochs_;
  ReadBack read_{config_, segments_, /*gaps_to=*/Offset(0), &epochs_};
};

TEST_F(ReadBackTest, AWholeLogIsGoodToItsEnd) {
  Add(0, {1, 1});
  Add(2, {1, 3, 3});
  ASSERT_TRUE(read_.Run(Offset(0), Offset(5)).ok());
  EXPECT_FALSE(read_.bad().has_value());
  EXPECT_EQ(read_.end(), Offset(5));
  EXPECT_EQ(read_.segments_read(), 2);
  EXPECT_EQ(epochs_.latest_epoch(), LeaderEpoch(3));
  EXPECT_EQ(epochs_.entries().back().start_offset, Offset(3));
  EXPECT_TRUE(read_.CheckReachesFlushed().ok());
}

TEST_F(ReadBackTest, ATornBatchEndsItUnlessItWasFlushed) {
  Segment& segment = Add(0, {1, 1, 1});
  const int64_t batch = segment.size() / 3;
  files_.CorruptByte(segment.PathOf(".log"), segment.size() - 1, '?');
  ASSERT_TRUE(read_.Run(Offset(0), Offset(2)).ok());
  ASSERT_TRUE(read_.bad().has_value());
  EXPECT_EQ(read_.bad()->segment, &segment);
  EXPECT_EQ(read_.bad()->position, 2 * batch);
  EXPECT_EQ(read_.end(), Offset(2));
  EXPECT_TRUE(read_.CheckReachesFlushed().ok());
  ReadBack flushed(config_, segments_, Offset(0), &epochs_);
  ASSERT_TRUE(flushed.Run(Offset(0), Offset(3)).ok());
  EXPECT_TRUE(absl::IsDataLoss(flushed.CheckReachesFlushed()));
}

TEST_F(ReadBackTest, AGapIsDamageBetweenBatchesAndBetweenSegments) {
  Add(0, {1});
  Add(2, {1});
  ASSERT_TRUE(read_.Run(Offset(0), Offset(0)).ok());
  EXPECT_EQ(read_.end(), Offset(1));
  EXPECT_EQ(read_.bad()->segment, segments_.begin()->second.get());

  segments_.clear();
  Add(0, {1}, /*first=*/1);
  ReadBack other(config_, segments_, Offset(0), &epochs_);
  ASSERT_TRUE(other.Run(Offset(0), Offset(0)).ok());
  EXPECT_EQ(other.bad()->position, 0);
}

TEST_F(ReadBackTest, AGapThatCompactionLeftIsNone) {
  Add(0, {1, 1}, /*first=*/3);
  ReadBack compacted(config_, segments_, Offset(3), &epochs_);
  ASSERT_TRUE(compacted.Run(Offset(0), Offset(0)).ok());
  EXPECT_FALSE(compacted.bad().has_value());
  EXPECT_EQ(compacted.end(), Offset(5));
  ReadBack beyond(config_, segments_, Offset(2), &epochs_);
  ASSERT_TRUE(beyond.Run(Offset(0), Offset(0)).ok());
  EXPECT_TRUE(beyond.bad().has_value());
}

TEST_F(ReadBackTest, EpochsNeverGoBack) {
  Add(0, {2, 1});
  ASSERT_TRUE(read_.Run(Offset(0), Offset(0)).ok());
  EXPECT_EQ(read_.end(), Offset(1));
}

TEST_F(ReadBackTest, EpochsAreFoundBelowAnOffsetOnly) {
  Add(0, {1, 2});
  Add(2, {3});
  ASSERT_TRUE(FindEpochs(segments_, Offset(2), &epochs_).ok());
  EXPECT_EQ(epochs_.latest_epoch(), LeaderEpoch(2));
}

TEST_F(ReadBackTest, OnlyBatchesAboveTheRecoveryPointAreToBeRewritten) {
  const Segment& flushed = Add(0, {1});
  const Segment& partly = Add(1, {1, 1});
  const Segment& unflushed = Add(3, {1});
  ASSERT_TRUE(read_.Run(Offset(0), Offset(2)).ok());
  EXPECT_FALSE(flushed.needs_rewrite());
  EXPECT_EQ(partly.rewrite_from(), partly.size() / 2);
  EXPECT_EQ(unflushed.rewrite_from(), 0);
}

}  // namespace
}  // namespace quorate
