#include "raft/metadata_log_scan.h"

#include <gtest/gtest.h>

#include "absl/strings/str_format.h"
#include "raft/metadata_batch_codec.h"
#include "storage/records/record_batch.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

// A log of ten batches with two records each, "0a" "0b" "1a" ..., appended at 1000, 1001, ..., in
// two segments.
class MetadataLogScanTest : public ::testing::Test {
 protected:
  MetadataLogScanTest() {
    EXPECT_TRUE(files_.CreateDirectories("/m").ok());
    std::string bytes[2];
    for (int i = 0; i < 10; ++i) bytes[i / 5] += Batch(i);
    EXPECT_TRUE(files_.WriteFileAtomically(kFirst, bytes[0]).ok());
    EXPECT_TRUE(files_.WriteFileAtomically(kSecond, bytes[1]).ok());
  }

  static std::string Batch(int number) {
    const std::string name = std::to_string(number);
    std::string batch =
        EncodeMetadataBatch({name + "a", name + "b"}, "why", Term(1), 1000 + number);
    PatchBatchHeader(batch.data(), Offset(2 * number), LeaderEpoch(1));
    return batch;
  }

  std::unique_ptr<MetadataLogScan> Open() { return *MetadataLogScan::Open(&files_, "/m"); }

  // The records from `from` on, with their indexes; at most those of `batches` batches.
  std::string Read(int64_t from, int batches = 100) {
    std::string all;
    const auto log = Open();
    status_ =
        log->Read(LogIndex(from), [&](const MetadataBatchView& batch) -> absl::StatusOr<bool> {
          const absl::Status read =
              batch.ForEachRecord([&all](LogIndex index, std::string_view record) {
                all += std::to_string(index.value()) + ":" + std::string(record) + " ";
                return absl::OkStatus();
              });
          if (!read.ok()) return read;
          return --batches > 0;
        });
    torn_ = log->torn_bytes();
    return all;
  }

  static constexpr char kFirst[] = "/m/00000000000000000000.log";
  static constexpr char kSecond[] = "/m/00000000000000000010.log";
  MemoryFileSystem files_;
  absl::Status status_;
  int64_t torn_ = 0;
};

TEST_F(MetadataLogScanTest, ReadsFromTheBatchThatHoldsTheIndexOn) {
  EXPECT_EQ(Read(7, 2), "6:3a 7:3b 8:4a 9:4b ");
  EXPECT_EQ(Read(9, 2), "8:4a 9:4b 10:5a 11:5b ");  // over the end of a segment
  EXPECT_EQ(Read(18), "18:9a 19:9b ");
  EXPECT_EQ(Read(20), "");
  EXPECT_TRUE(status_.ok());
  EXPECT_EQ(Read(0).size(), Read(0, 5).size() + Read(10).size());
}

TEST_F(MetadataLogScanTest, ABatchThatIsNotAllThereYetEndsTheLog) {
  const std::string last = Batch(9);
  const std::string whole = *files_.ReadFile(kSecond);
  for (size_t cut : {size_t{1}, last.size() - 61, last.size() - 60, last.size() - 1}) {
    ASSERT_TRUE(files_.WriteFileAtomically(kSecond, whole.substr(0, whole.size() - cut)).ok());
    EXPECT_EQ(Read(16), "16:8a 17:8b ") << cut;
    EXPECT_TRUE(status_.ok()) << status_;
    EXPECT_EQ(torn_, static_cast<int64_t>(last.size() - cut));
  }
}

TEST_F(MetadataLogScanTest, DamageIsNamedWithItsPlace) {
  const int64_t size = static_cast<int64_t>(Batch(0).size());
  files_.CorruptByte(kFirst, 2 * size + 70, '\x7f');
  EXPECT_EQ(Read(0), "0:0a 1:0b 2:1a 3:1b ");
  EXPECT_TRUE(absl::IsDataLoss(status_));
  const std::string place = absl::StrFormat("%s: position %d: the checksum", kFirst, 2 * size);
  EXPECT_NE(status_.message().find(place), std::string::npos) << status_;
  // A torn segment that another one follows is damage too.
  ASSERT_TRUE(files_.WriteFileAtomically(kFirst, Batch(0) + Batch(1).substr(0, 70)).ok());
  Read(0);
  EXPECT_TRUE(absl::IsDataLoss(status_));
}

TEST_F(MetadataLogScanTest, ATimeIsLookedForInTheSegmentThatMayHoldIt) {
  const auto log = Open();
  EXPECT_EQ(*log->SegmentBefore(500), LogIndex(0));
  EXPECT_EQ(*log->SegmentBefore(1005), LogIndex(0));  // the second one begins with it
  EXPECT_EQ(*log->SegmentBefore(1006), LogIndex(10));
  EXPECT_EQ(*log->SegmentBefore(9000), LogIndex(10));
}

TEST_F(MetadataLogScanTest, TheTailMovesWithTheLog) {
  const auto before = *Open()->Tail();
  EXPECT_EQ(*Open()->Tail(), before);
  ASSERT_TRUE(files_.WriteFileAtomically(kSecond, *files_.ReadFile(kSecond) + Batch(10)).ok());
  EXPECT_NE(*Open()->Tail(), before);
}

TEST_F(MetadataLogScanTest, WithoutSegmentsThereIsNoLog) {
  ASSERT_TRUE(files_.CreateDirectories("/empty").ok());
  EXPECT_TRUE(absl::IsNotFound(MetadataLogScan::Open(&files_, "/empty").status()));
}

}  // namespace
}  // namespace quorate
