#include "broker/replica/log_dirs/checkpointed_offsets.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

TEST(CheckpointedOffsetsTest, AdoptsOnlyThePositionsThatItLacks) {
  const LogName name{"t", PartitionIndex(3), Uuid({7})};
  CheckpointedOffsets from;
  from.Set(name, {Offset(9), Offset(8), Offset(2)});
  CheckpointedOffsets to;
  EXPECT_FALSE(to.Names(name));
  EXPECT_EQ(to.Of(name).recovery_point, Offset(0));
  to.Raise(name, Offset(5), Offset(0));
  to.Adopt(name, from);
  EXPECT_EQ(to.Of(name).recovery_point, Offset(9));
  EXPECT_EQ(to.Of(name).high_watermark, Offset(5));
  EXPECT_EQ(to.Of(name).log_start, Offset(2));
  to.Forget(name);
  EXPECT_FALSE(to.Names(name));
}

TEST(CheckpointedOffsetsTest, AnOffsetCountsOnlyForItsTopicIdAlsoAfterTheFile) {
  const Uuid ids[] = {Uuid({7}), Uuid({7}), Uuid({8}), Uuid(), Uuid({7})};
  CheckpointedOffsets written;
  for (int32_t i = 0; i < 5; ++i)
    written.Set({"t", PartitionIndex(i), ids[i]}, {Offset(9), Offset(8), Offset(2)});
  written.Set({"u", PartitionIndex(0), Uuid()}, {Offset(9), Offset(8), Offset(2)});
  const OffsetCheckpointFile::Offsets entries = CheckpointedOffsets::ToFile(written.log_starts);
  EXPECT_EQ(entries.size(), 6U + 4U);
  EXPECT_EQ(entries.at({"t", PartitionIndex(2)}), Offset(2)) << "as Kafka reads it";
  CheckpointedOffsets read;
  read.log_starts = CheckpointedOffsets::FromFile(entries);
  EXPECT_EQ(read.log_starts.size(), 6U);
  for (int32_t i = 0; i < 5; ++i) {
    EXPECT_EQ(read.Of({"t", PartitionIndex(i), Uuid({7})}).log_start, Offset(i == 2 ? 0 : 2));
  }
  EXPECT_EQ(read.Of({"u", PartitionIndex(0), Uuid({8})}).log_start, Offset(2));
}

}  // namespace
}  // namespace quorate
