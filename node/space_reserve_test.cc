#include "node/space_reserve.h"

#include <gtest/gtest.h>

#include <string>

#include "base/error_reason.h"
#include "base/status_macros.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

constexpr char kLog[] = "/data/t-0/00000000000000000000.log";
constexpr char kMetadataLog[] = "/data/__cluster_metadata-0/00000000000000000000.log";
constexpr char kVote[] = "/data/__cluster_metadata-0/quorum-state";

class SpaceReserveTest : public ::testing::Test {
 protected:
  SpaceReserveTest() {
    for (const char* name : {"/data/t-0", "/data/__cluster_metadata-0"}) {
      EXPECT_TRUE(disk_.CreateDirectories(name).ok());
    }
    disk_.set_capacity(2 * SpaceReserve::kReserveBytes);
  }
  static absl::Status Append(FileSystem& files, const std::string& path, size_t bytes) {
    const std::string text(bytes, 'x');
    const auto file = files.Open(path, OpenMode::kCreate);
    if (!file.ok()) return file.status();
    const std::string_view piece = text;
    const int64_t size = (*file)->Size().value();
    Q_RETURN_IF_ERROR((*file)->Preallocate(size, std::ssize(text)));
    return (*file)->WriteAt(size, {&piece, 1});
  }
  // With records, until none fits.
  static void Fill(FileSystem& files) {
    while (Append(files, kLog, 4096).ok()) continue;
  }

  int64_t Reserved() {
    return (*disk_.Open("/data/.space-reserve", OpenMode::kRead))->Size().value();
  }
  // As on XFS, a new name needs 300 KB that it does not keep. Call it when the disk is full.
  void RejectNames() {
    disk_.set_hook([this](MemoryFileSystem::Op op, const std::string&) {
      using Op = MemoryFileSystem::Op;
      const bool is_name = op == Op::kOpenNew || op == Op::kRename || op == Op::kMkdir;
      return is_name && SpaceReserve::kReserveBytes - Reserved() < 300'000
                 ? absl::ResourceExhaustedError("full")
                 : absl::OkStatus();
    });
  }

  MemoryFileSystem disk_;
};

TEST_F(SpaceReserveTest, OnAFullDiskTheMetadataGoOnAndRecordsAreRefused) {
  SpaceReserve files(&disk_, {"/data"});
  Fill(files);
  EXPECT_FALSE(disk_.WriteFileAtomically(kVote, "1").ok());
  for (int i = 0; i < 100; ++i) {
    EXPECT_TRUE(files.WriteFileAtomically(kVote, "1").ok());
    EXPECT_TRUE(Append(files, kMetadataLog, 500).ok());
  }
}

TEST_F(SpaceReserveTest, NamesAreMadeOnAFullDiskAndRecordsTakeNothingOfTheirSpace) {
  SpaceReserve files(&disk_, {"/data"});
  Fill(files);
  RejectNames();
  for (int i = 0; i < 100; ++i) {
    ASSERT_TRUE(files.WriteFileAtomically(kVote, "1").ok());
    const std::string segment = "/data/t-0/" + std::to_string(i) + ".log";
    ASSERT_TRUE(files.Open(segment, OpenMode::kCreateFresh).ok());
    ASSERT_TRUE(files.Rename(segment, segment + ".deleted").ok());
    ASSERT_TRUE(absl::IsResourceExhausted(Append(files, kLog, 4096)));
  }
}

TEST_F(SpaceReserveTest, IndexesLeaveHalfOfItToTheMetadata) {
  SpaceReserve files(&disk_, {"/data"});
  Fill(files);
  while (Append(files, "/data/t-0/0.index.tmp", 4096).ok()) continue;
  EXPECT_EQ(Reserved(), SpaceReserve::kReserveBytes / 2);
  EXPECT_TRUE(Append(files, kMetadataLog, 100'000).ok());
  EXPECT_TRUE(absl::IsResourceExhausted(files.CreateDirectories("/data/u-0")));
}

TEST_F(SpaceReserveTest, ALackOfDescriptorsReleasesNothing) {
  SpaceReserve files(&disk_, {"/data"});
  disk_.set_hook([](MemoryFileSystem::Op op, const std::string&) {
    return op != MemoryFileSystem::Op::kOpenNew
               ? absl::OkStatus()
               : WithReason(absl::ResourceExhaustedError("files"), ErrorReason::kNoFileDescriptors);
  });
  EXPECT_FALSE(files.Open(kVote, OpenMode::kCreate).ok());
  EXPECT_EQ(Reserved(), SpaceReserve::kReserveBytes);
}

TEST_F(SpaceReserveTest, TheNextProcessHasWhatIsLeft) {
  { SpaceReserve files(&disk_, {"/data"}); }
  Fill(disk_);
  SpaceReserve files(&disk_, {"/data"});
  EXPECT_TRUE(files.WriteFileAtomically(kVote, "1").ok());
}

TEST_F(SpaceReserveTest, ItIsFilledUpOnceThereIsSpace) {
  SpaceReserve files(&disk_, {"/data"});
  Fill(files);
  while (Append(files, kMetadataLog, 100'000).ok()) continue;
  Fill(disk_);                         // takes what the last one left of the reserve
  const std::string large(5000, 'x');  // some bytes are always left
  EXPECT_FALSE(files.WriteFileAtomically(kVote, large).ok());
  EXPECT_TRUE(files.Open(kLog, OpenMode::kCreateFresh).ok());  // empties it
  EXPECT_TRUE(files.WriteFileAtomically(kVote, large).ok());
  Fill(files);
  EXPECT_TRUE(files.WriteFileAtomically(kVote, large).ok());
}

}  // namespace
}  // namespace quorate
