#include "storage/offset_checkpoint_file.h"

#include <gtest/gtest.h>

#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

TEST(OffsetCheckpointFileTest, ReadsWhatItWrote) {
  MemoryFileSystem files;
  ASSERT_TRUE(files.CreateDirectories("d").ok());
  const OffsetCheckpointFile file(&files, "d/recovery-point-offset-checkpoint");
  EXPECT_TRUE(file.Read()->empty()) << "missing";
  OffsetCheckpointFile::Offsets offsets;
  offsets[{"a", PartitionIndex(0)}] = Offset(5);
  offsets[{"a", PartitionIndex(11)}] = Offset(0);
  ASSERT_TRUE(file.Write(offsets).ok());
  EXPECT_EQ(*file.Read(), offsets);
  EXPECT_TRUE(files.ReadFile("d/recovery-point-offset-checkpoint")
                  ->starts_with("0\n3\na 0 5\na 11 0\n#crc32c="));
}

TEST(OffsetCheckpointFileTest, NoFlippedBitChangesAnOffset) {  // scenario G13
  MemoryFileSystem files;
  ASSERT_TRUE(files.CreateDirectories("d").ok());
  const OffsetCheckpointFile::Key key("t", PartitionIndex(0));
  const std::string text = OffsetCheckpointFile::TextOf({{key, Offset(1000)}});
  for (size_t bit = 0; bit < 8 * text.size(); ++bit) {
    std::string flipped = text;
    flipped[bit / 8] = static_cast<char>(flipped[bit / 8] ^ (1 << bit % 8));
    ASSERT_TRUE(files.WriteFileAtomically("d/c", flipped).ok());
    auto read = OffsetCheckpointFile(&files, "d/c").Read();
    EXPECT_TRUE(read.ok() ? (*read)[key] == Offset(1000) : absl::IsDataLoss(read.status())) << bit;
  }
}

TEST(OffsetCheckpointFileTest, ReadsTheFilesOfReleasesWithoutChecksums) {
  MemoryFileSystem files;
  ASSERT_TRUE(files.CreateDirectories("d").ok());
  const OffsetCheckpointFile::Offsets offsets = {{{"t", PartitionIndex(0)}, Offset(7)}};
  // The second one was rewritten after a rollback, and the third was edited.
  for (const char* text : {"0\n1\nt 0 7\n", "0\n2\n#crc32c=0123abcd 0 0\nt 0 7\n",
                           "0\n2\n#id=t=unproven 0 0\nt 0 7\n"}) {
    ASSERT_TRUE(files.WriteFileAtomically("d/c", text).ok());
    EXPECT_EQ(OffsetCheckpointFile(&files, "d/c").Read().value(), offsets);
  }
}

TEST(OffsetCheckpointFileTest, TornIsDataLoss) {  // scenario G13
  MemoryFileSystem files;
  ASSERT_TRUE(files.CreateDirectories("d").ok());
  const OffsetCheckpointFile file(&files, "d/c");
  for (const char* bad : {"", "0\n", "0\n2\na 0 5\n", "0\n1\na 0 5", "0\n1\na 5\n", "1\n0\n"}) {
    ASSERT_TRUE(files.WriteFileAtomically("d/c", bad).ok());
    EXPECT_TRUE(absl::IsDataLoss(file.Read().status())) << bad;
  }
}

}  // namespace
}  // namespace quorate
