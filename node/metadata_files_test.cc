#include "node/metadata_files.h"

#include <gtest/gtest.h>

#include "metadata/users.h"
#include "raft/metadata_batch_codec.h"
#include "raft/snapshot_file.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

constexpr char kLog[] = "data/__cluster_metadata-0";
constexpr char kSegment[] = "00000000000000000000.log";

class MetadataFilesTest : public ::testing::Test {
 protected:
  void Write(const std::string& name, const std::string& contents) {
    ASSERT_TRUE(files_.CreateDirectories(kLog).ok());
    ASSERT_TRUE(files_.WriteFileAtomically(std::string(kLog) + "/" + name, contents).ok());
  }
  absl::StatusOr<std::string> Read(const std::string& name, int64_t offset, int32_t length) {
    pb::ReadMetadataFile piece;
    piece.set_name(name);
    piece.set_offset(offset);
    piece.set_length(length);
    const auto contents = ReadMetadataFile(&files_, kLog, piece);
    if (!contents.ok()) return contents.status();
    return contents->contents();
  }
  MemoryFileSystem files_;
};

TEST_F(MetadataFilesTest, ListsSegmentsAndSnapshotsOnly) {
  Write(kSegment, "12345");
  Write("00000000000000000007-0000000001.checkpoint", "12");
  Write("00000000000000000007-0000000001.checkpoint.part", "1");
  Write("quorum-state", "secret");
  const auto listed = ListMetadataFiles(&files_, kLog);
  ASSERT_TRUE(listed.ok()) << listed.status();
  ASSERT_EQ(listed->files_size(), 2);
  EXPECT_EQ(listed->files(0).name(), kSegment);
  EXPECT_EQ(listed->files(0).size_bytes(), 5);
}

TEST_F(MetadataFilesTest, ReadsPiecesUpToTheEnd) {
  Write(kSegment, "12345");
  EXPECT_EQ(Read(kSegment, 1, 2).value(), "23");
  EXPECT_EQ(Read(kSegment, 3, 100).value(), "45");
  EXPECT_EQ(Read(kSegment, 9, 100).value(), "");
}

// More in shown_log_test.cc.
TEST_F(MetadataFilesTest, ShowsNoSecretsOfSegmentsAndSnapshots) {
  const std::string key(32, 'K');
  const std::vector<std::string> records = {
      RecordOf("alice", ScramMechanism::kSha512, ScramCredential{key, key, key, 4096})
          .SerializeAsString()};
  Write(kSegment, EncodeMetadataBatch(records, "", Term(1), 1000));

  const SnapshotHeader header{{LogIndex(1), Term(1)}, 1000, "cluster"};
  const std::string name = SnapshotFileName(header.id);
  const std::string path = std::string(kLog) + "/" + name;
  const auto writer = SnapshotWriter::Create(&files_, path, header);
  ASSERT_TRUE((*writer)->Add(records).ok());
  ASSERT_TRUE((*writer)->Finish().ok());

  for (const std::string& file : {std::string(kSegment), name}) {
    const std::string stored = *files_.ReadFile(std::string(kLog) + "/" + file);
    const std::string shown = Read(file, 0, 1 << 20).value();
    EXPECT_NE(stored.find(key), std::string::npos);
    EXPECT_EQ(shown.find("KK"), std::string::npos);
    EXPECT_EQ(shown.size(), stored.size());
    Write(file, shown);
  }
  int read = 0;
  const auto count = [&read](std::string_view) { return ++read, absl::OkStatus(); };
  EXPECT_TRUE(ReadSnapshotFile(&files_, path, header.id, "cluster", count).ok());
  EXPECT_EQ(read, 1);
}

TEST_F(MetadataFilesTest, ReadsNoOtherFile) {
  Write("quorum-state", "secret");
  EXPECT_TRUE(absl::IsInvalidArgument(Read("quorum-state", 0, 100).status()));
  EXPECT_TRUE(
      absl::IsInvalidArgument(Read("../" + std::string(kLog) + "/quorum-state", 0, 9).status()));
  EXPECT_TRUE(absl::IsInvalidArgument(Read(kSegment, -1, 9).status()));
  EXPECT_TRUE(absl::IsNotFound(Read(kSegment, 0, 9).status()));
}

}  // namespace
}  // namespace quorate
