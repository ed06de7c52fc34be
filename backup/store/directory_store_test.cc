#include "backup/store/directory_store.h"

#include <gtest/gtest.h>

#include <string_view>
#include <vector>

#include "backup/testing/sample_backup.h"

namespace quorate {
namespace {

using DirectoryStoreTest = SampleBackupTest;

TEST_F(DirectoryStoreTest, AChunkIsTheSameWhenItIsHashedAndWrittenPieceByPiece) {
  int calls = 0;
  const auto count = [&calls] { ++calls; };
  const auto paced =
      *BackupRepository::Open(NewDirectoryStore(&files_, "/paced", count), /*may_be_new=*/true);
  const std::vector<std::string_view> pieces = {"a", "bcd", "ef"};
  pb::BackupChunk chunk;
  chunk.set_sha256(*paced->PutChunk(pieces, count));
  chunk.set_size_bytes(6);
  EXPECT_EQ(calls, 6);
  EXPECT_EQ(chunk.sha256(), *repository_->PutChunk(pieces));
  EXPECT_EQ(paced->GetChunk(chunk)->view(), "abcdef");
}

}  // namespace
}  // namespace quorate
