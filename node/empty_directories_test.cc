#include "node/empty_directories.h"

#include "base/random.h"
#include "gtest/gtest.h"
#include "node/config/environment.h"
#include "node/node_directory.h"
#include "node/node_settings.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

class EmptyDirectoriesTest : public ::testing::Test {
 protected:
  static ServerConfig Config(const std::string& more) {
    std::vector<std::string> warnings;
    auto config = ParseServerConfig(
        NodeSettings(),
        "process.roles=broker,controller\nnode.id=1\nlisteners=PLAINTEXT://localhost:9092,"
        "CONTROLLER://localhost:9093\nlog.dirs=/a,/b\n" +
            more,
        "f", {}, &warnings);
    EXPECT_TRUE(config.ok()) << config.status();
    return *std::move(config);
  }

  absl::StatusOr<std::vector<std::string>> FormatEmpty(const ServerConfig& config,
                                                       const std::string& cluster) {
    return FormatEmptyDirectories(files_, config, cluster, random_);
  }
  std::string ClusterOf(const std::string& directory) {
    const auto identity = ReadDirectoryIdentity(files_, directory);
    return identity.ok() ? identity->cluster_id : identity.status().ToString();
  }

  MemoryFileSystem files_;
  SeededRandom random_{1};
  const std::string voters_ = "controller.quorum.voters=1@localhost:9093\n";
};

TEST_F(EmptyDirectoriesTest, AllAreFormattedAtTheFirstStartAndNoneLater) {
  const auto first = FormatEmpty(Config(voters_), "one");
  ASSERT_TRUE(first.ok()) << first.status();
  EXPECT_EQ(*first, (std::vector<std::string>{"formatted /a for node 1 of cluster one",
                                              "formatted /b for node 1 of cluster one"}));
  const Uuid id = ReadDirectoryIdentity(files_, "/a")->directory_id;
  EXPECT_TRUE(FormatEmpty(Config(voters_), "one")->empty());
  EXPECT_EQ(ReadDirectoryIdentity(files_, "/a")->directory_id, id);
}

TEST_F(EmptyDirectoriesTest, DataStaysInItsClusterAndNewDirectoriesJoinIt) {
  ASSERT_TRUE(FormatEmpty(Config(voters_), "one").ok());
  const auto again = FormatEmpty(Config(voters_ + "metadata.log.dir=/c\n"), "two");
  ASSERT_TRUE(again.ok()) << again.status();
  ASSERT_EQ(again->size(), 2u);
  EXPECT_TRUE((*again)[0].starts_with("/a belongs to cluster one and stays there")) << (*again)[0];
  EXPECT_EQ(ClusterOf("/a"), "one");
  EXPECT_EQ(ClusterOf("/c"), "one");
}

TEST_F(EmptyDirectoriesTest, AClusterIdMayBeBase64WithItsEnd) {
  EXPECT_FALSE(FormatEmpty(Config(voters_), "a\\b").ok());
  ASSERT_TRUE(FormatEmpty(Config(voters_), "q83v+SNFZ4mrze8BI0VniQ==").ok());
  EXPECT_EQ(ClusterOf("/a"), "q83v+SNFZ4mrze8BI0VniQ==");
}

TEST_F(EmptyDirectoriesTest, AClusterThatNobodyNamesIsTheSameForAllNodes) {
  ASSERT_TRUE(FormatEmpty(Config(voters_), "").ok());
  EXPECT_EQ(ClusterOf("/a"), kDefaultClusterId);
}

TEST_F(EmptyDirectoriesTest, DataWithAnotherNameIsNoNewsIfNobodyNamesOne) {
  ASSERT_TRUE(FormatEmpty(Config(voters_), "one").ok());
  EXPECT_TRUE(FormatEmpty(Config(voters_), "")->empty());
}

TEST_F(EmptyDirectoriesTest, WhoVotesFirstIsNotGuessed) {
  const ServerConfig config =
      Config("controller.quorum.bootstrap.servers=localhost:9093,other:9093\n");
  EXPECT_EQ(FormatEmpty(config, "one").status().code(), absl::StatusCode::kInvalidArgument);
  EXPECT_FALSE(files_.Exists("/a/meta.properties"));
}

}  // namespace
}  // namespace quorate
