// A node keeps its identity after a flipped bit, and gets a new one when it has lost its vote.
#include <gtest/gtest.h>

#include "absl/strings/match.h"
#include "base/status_macros.h"
#include "node/node_settings.h"
#include "node/open_directories.h"
#include "raft/quorum_state_file.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

const std::string kLog = "/a/__cluster_metadata-0";

class IdentityTest : public ::testing::Test {
 protected:
  IdentityTest() {
    EXPECT_TRUE(FormatDirectories(
                    files, {"/a"},
                    {.cluster_id = "c", .node_id = NodeId(1), .metadata_directory = "/a"}, random)
                    .ok());
    first = Open().value();
    Vote();
  }
  static ServerConfig Config() {
    std::vector<std::string> warnings;
    return *ParseServerConfig(
        NodeSettings(),
        "process.roles=broker,controller\nnode.id=1\nlisteners=PLAINTEXT://localhost:9092,"
        "CONTROLLER://localhost:9093\ncontroller.quorum.voters=1@localhost:9093\nlog.dirs=/a",
        "f", {}, &warnings);
  }
  absl::StatusOr<NodeIdentity> Open() {
    ServerConfig config = Config();
    Q_ASSIGN_OR_RETURN(const OpenedDirectories opened, OpenDirectories(files, &config, random));
    return opened.identity;
  }
  void Vote() {
    EXPECT_TRUE(files.WriteFileAtomically(kLog + "/recovery-point", "").ok());
    EXPECT_TRUE(WriteQuorumState(&files, kLog + "/quorum-state", {Term(1), {}, kNoNode}).ok());
  }

  MemoryFileSystem files;
  SeededRandom random{1};
  NodeIdentity first;
};

TEST_F(IdentityTest, AFormattedNodeVotesWithTheIdOfItsDirectory) {
  EXPECT_EQ(first.metadata_replica, first.directory_ids[0]);
  EXPECT_EQ(Open()->metadata_replica, first.metadata_replica);
}

TEST_F(IdentityTest, ANodeThatLostItsLogIsAnotherReplicaFromThenOn) {
  ASSERT_TRUE(files.RemoveTree(kLog).ok());
  const NodeIdentity second = Open().value();
  EXPECT_NE(second.metadata_replica, first.metadata_replica);
  EXPECT_EQ(second.directory_ids, first.directory_ids);
  Vote();
  EXPECT_EQ(Open()->metadata_replica, second.metadata_replica);
}

TEST_F(IdentityTest, ANodeThatLostItsFirstVoteIsAnotherReplica) {
  ASSERT_TRUE(files.Remove(kLog + "/quorum-state").ok());
  EXPECT_NE(Open()->metadata_replica, first.metadata_replica);
}

TEST_F(IdentityTest, EachFlippedBitIsRepairedOrNamesTheRemedy) {
  int refused = 0;
  for (const std::string& path : {std::string("/a/meta.properties"), kLog + "/replica-id"}) {
    const std::string intact = files.ReadFile(path).value();
    for (size_t bit = 0; bit < 8 * intact.size(); ++bit) {
      files.CorruptByte(path, static_cast<int64_t>(bit / 8),
                        static_cast<char>(intact[bit / 8] ^ (1 << bit % 8)));
      const auto opened = Open();
      if (opened.ok()) {
        ASSERT_EQ(files.ReadFile(path).value(), intact) << bit;
        ASSERT_EQ(opened->cluster_id, "c");
        ASSERT_EQ(opened->metadata_replica, first.metadata_replica);
      } else {
        ++refused;
        ASSERT_TRUE(absl::StrContains(opened.status().message(), "quorate format -g"))
            << opened.status();
        ASSERT_TRUE(files.WriteFileAtomically(path, intact).ok());
      }
    }
  }
  EXPECT_EQ(refused, 4);  // the node ids 0, 3, 5 and 9
}

TEST_F(IdentityTest, AFileOfAnOlderVersionGetsItsChecksum) {
  const std::string text = files.ReadFile("/a/meta.properties").value();
  ASSERT_TRUE(files.WriteFileAtomically("/a/meta.properties", text.substr(0, text.find('#'))).ok());
  ASSERT_TRUE(Open().ok());
  EXPECT_EQ(files.ReadFile("/a/meta.properties").value(), text);
}

TEST_F(IdentityTest, OnlyACorruptFileGetsTheAdviceToFormat) {
  files.FailReads("/a/meta.properties");
  EXPECT_TRUE(absl::StrContains(Open().status().message(), "check the disk"));
  EXPECT_FALSE(absl::StrContains(Open().status().message(), "quorate format"));
  files.MendReads("/a/meta.properties");
  ASSERT_TRUE(files.WriteFileAtomically("/a/meta.properties", "version=1\n").ok());
  EXPECT_TRUE(absl::StrContains(Open().status().message(), "quorate format"));
}

}  // namespace
}  // namespace quorate
