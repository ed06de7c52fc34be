#include "node/threads/thread_counts.h"

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "node/node_settings.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

std::pair<int, int> CountsWith(int cores, const std::vector<std::string>& settings = {}) {
  std::vector<std::string> warnings;
  const auto config = ParseServerConfig(
      NodeSettings(),
      "process.roles=broker\nnode.id=2\ncontroller.quorum.voters=1@127.0.0.1:9093\n"
      "listeners=PLAINTEXT://127.0.0.1:9092\n",
      "server.properties", settings, &warnings);
  const ThreadCounts counts = ThreadCountsFor(config.value(), cores);
  return {counts.stream_loops, counts.validation_threads};
}

bool HasWritersWith(int cores, const std::vector<std::string>& settings) {
  std::vector<std::string> warnings;
  const auto config = ParseServerConfig(
      NodeSettings(),
      "process.roles=broker\nnode.id=2\ncontroller.quorum.voters=1@127.0.0.1:9093\n"
      "listeners=PLAINTEXT://127.0.0.1:9092\n",
      "server.properties", settings, &warnings);
  return ThreadCountsFor(config.value(), cores).has_writers;
}

TEST(ThreadCountsTest, EvenOneCoreHasWritersUnlessTheyAreTurnedOff) {
  EXPECT_TRUE(HasWritersWith(1, {}));
  EXPECT_TRUE(HasWritersWith(1, {"quorate.log.writers=auto"}));
  EXPECT_TRUE(HasWritersWith(1, {"quorate.log.writers=true"}));
  EXPECT_FALSE(HasWritersWith(8, {"log.dirs=/a,/b", "quorate.log.writers=false"}));
}

TEST(ThreadCountsTest, PartitionsLeaveDescriptorsForClientsAndRaft) {
  EXPECT_EQ(LogFileLimit(1024), 256U);
  EXPECT_EQ(LogFileLimit(1'048'576), 524'288U - 2048);
}

TEST(ThreadCountsTest, FollowTheCoresUnlessTheyAreSet) {
  EXPECT_EQ(CountsWith(3), std::pair(0, 0));
  EXPECT_EQ(CountsWith(4), std::pair(2, 2));
  EXPECT_EQ(CountsWith(128), std::pair(8, 8));
  EXPECT_EQ(CountsWith(8, {"quorate.stream.loops=0"}), std::pair(0, 4));
  EXPECT_EQ(CountsWith(1, {"quorate.validation.threads=64"}), std::pair(0, 64));
}

TEST(ThreadCountsTest, StreamLoopsMustFitTheLimitOfOpenFiles) {
  EXPECT_TRUE(CheckFileLimit({0, 64}, 32).ok());
  EXPECT_TRUE(CheckFileLimit({64, 0}, 512).ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(CheckFileLimit({64, 0}, 511)));
}

int CoresOf16With(const std::string& groups, const std::map<std::string, std::string>& quotas) {
  MemoryFileSystem files;
  const auto write = [&files](const std::string& path, const std::string& text) {
    EXPECT_TRUE(files.CreateDirectories(path.substr(0, path.rfind('/'))).ok());
    EXPECT_TRUE(files.WriteFileAtomically(path, text + "\n").ok());
  };
  write("/proc/self/cgroup", groups);
  for (const auto& [name, text] : quotas) write("/sys/fs/cgroup/" + name, text);
  return QuotaCores(files, 16);
}

TEST(ThreadCountsTest, TheLowestQuotaOfAGroupAndItsParentsCounts) {
  EXPECT_EQ(CoresOf16With("", {}), 16);
  EXPECT_EQ(CoresOf16With("0::/", {{"cpu.max", "max 100000"}}), 16);
  EXPECT_EQ(CoresOf16With("0::/", {{"cpu.max", "50000 100000"}}), 1);
  EXPECT_EQ(CoresOf16With("0::/a/b", {{"a/cpu.max", "450 100"}, {"a/b/cpu.max", "900 100"}}), 4);
  for (const auto& [quota, cores] : {std::pair("200", 2), std::pair("-1", 16)}) {
    EXPECT_EQ(CoresOf16With("3:cpuset:/\n2:cpu,cpuacct:/container",
                            {{"cpu/cpu.cfs_quota_us", quota}, {"cpu/cpu.cfs_period_us", "100"}}),
              cores);
  }
}

}  // namespace
}  // namespace quorate
