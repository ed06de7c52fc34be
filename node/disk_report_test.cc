#include "node/disk_report.h"

#include <gtest/gtest.h>

#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

TEST(DiskReport, SaysWhatEachPartitionTakes) {
  MemoryFileSystem files;
  const auto write = [&files](const std::string& directory, const std::string& name, size_t size) {
    ASSERT_TRUE(files.CreateDirectories("d/" + directory).ok());
    ASSERT_TRUE(
        files.WriteFileAtomically("d/" + directory + "/" + name, std::string(size, 'x')).ok());
  };
  write("my-topic-12", "00000000000000000000.log", 100);
  write("my-topic-12", "00000000000000000000.index", 20);
  write("__cluster_metadata-0", "00000000000000000000.log", 7);
  write("my-topic-12.0a1b.stray", "00000000000000000000.log", 7);
  write(".", "recovery-point-1", 7);
  const auto space = [](const std::string&) {
    return DiskSpace{.free_bytes = 5, .total_bytes = 9};
  };
  const pb::Disks disks = DescribeDisks(&files, {"d", "not-there"}, space);
  ASSERT_EQ(disks.directories_size(), 2);
  EXPECT_EQ(disks.directories(0).free_bytes(), 5);
  ASSERT_EQ(disks.directories(0).partitions_size(), 1);
  EXPECT_EQ(disks.directories(0).partitions(0).topic(), "my-topic");
  EXPECT_EQ(disks.directories(0).partitions(0).partition(), 12);
  EXPECT_EQ(disks.directories(0).partitions(0).size_bytes(), 120);
  EXPECT_EQ(disks.directories(1).partitions_size(), 0);
  EXPECT_EQ(DescribeDisks(&files, {"d"}, space, 55).directories(0).partitions_size(), 0);
  EXPECT_EQ(DescribeDisks(&files, {"d"}, space, 56).directories(0).partitions_size(), 1);
}

}  // namespace
}  // namespace quorate
