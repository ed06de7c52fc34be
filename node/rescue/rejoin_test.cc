#include "node/rescue/rejoin.h"

#include <gtest/gtest.h>

#include "base/status_macros.h"
#include "history/testing/written_log.h"
#include "metadata/testing/records.h"
#include "node/node_settings.h"
#include "node/open_directories.h"
#include "raft/fork/forked_nodes.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

using testing::TestUuid;

constexpr char kLog[] = "/a/__cluster_metadata-0";
const std::vector<std::string> kLogs = {"/a/t-0", "/a/t-0.1a2b3c4d.stray", "/a/t-1"};

struct ForkedNode {
  ForkedNode() {
    EXPECT_TRUE(
        FormatDirectories(files, {"/a"}, {.cluster_id = "c", .node_id = NodeId(1)}, random).ok());
    testing::WrittenLog log(&files, kLog);
    log.Add(
        {testing::RegisterRecord(1, 0), testing::RegisterRecord(2, 1),
         testing::TopicRecord("t", TestUuid(1)), testing::PartitionRecord(TestUuid(1), 0, {1, 2}),
         testing::PartitionRecord(TestUuid(1), 1, {1})},
        1000);
    log.Write();
    for (const std::string& path : kLogs) {
      EXPECT_TRUE(files.CreateDirectories(path).ok());
      EXPECT_TRUE(files.WriteFileAtomically(path + "/records", path).ok());
    }
    EXPECT_TRUE(WriteForkedNodes(files, kLog, {NodeId(1)}).ok());
  }
  static ServerConfig Config() {
    std::vector<std::string> warnings;
    return *ParseServerConfig(
        NodeSettings(),
        "process.roles=broker,controller\nnode.id=1\nlisteners=PLAINTEXT://localhost:9092,"
        "CONTROLLER://localhost:9093\ncontroller.quorum.voters=1@localhost:9093\nlog.dirs=/a",
        "f", {}, &warnings);
  }
  absl::Status Run() {
    Q_ASSIGN_OR_RETURN(const RejoinPlan plan, PlanRejoin(files, Config()));
    return Rejoin(files, Config(), plan, random);
  }

  MemoryFileSystem files;
  SeededRandom random{1};
};

TEST(Rejoin, ThePlanNamesTheLogsAndTheOnlyReplicas) {
  ForkedNode node;
  const RejoinPlan plan = PlanRejoin(node.files, node.Config()).value();
  EXPECT_EQ(plan.logs, kLogs);
  EXPECT_EQ(plan.without_other_replica, std::vector<std::string>{"t/1"});
}

TEST(Rejoin, IsRejectedWithoutAForkOrWhileTheNodeRuns) {
  ForkedNode node;
  {
    const auto locks = LockDirectories(node.files, {"/a"});
    EXPECT_TRUE(absl::IsFailedPrecondition(node.Run()));
  }
  ASSERT_TRUE(WriteForkedNodes(node.files, kLog, {}).ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(node.Run()));
  EXPECT_TRUE(node.files.Exists(kLogs[0]));
}

TEST(Rejoin, KeepsEveryLogAndRenewsTheIdsWhereverItIsInterrupted) {
  bool finished = false;
  for (int steps = 0; !finished && steps < 100; ++steps) {
    ForkedNode node;
    const Uuid before = ReadDirectoryIdentity(node.files, "/a")->directory_id;
    node.files.set_hook([left = steps](MemoryFileSystem::Op, const std::string&) mutable {
      return --left < 0 ? absl::AbortedError("killed") : absl::OkStatus();
    });
    finished = node.Run().ok();
    node.files.Kill();
    if (!ReadForkedNodes(node.files, kLog).empty()) {
      ASSERT_EQ(node.Run(), absl::OkStatus());
    }
    for (const std::string& path : kLogs) {
      EXPECT_EQ(node.files.ReadFile(path + ".forked.1.stray/records").value_or(""), path);
    }
    ServerConfig config = node.Config();
    const NodeIdentity after = OpenDirectories(node.files, &config, node.random).value().identity;
    EXPECT_NE(after.directory_ids[0], before);
    EXPECT_NE(after.metadata_replica, before);
  }
  EXPECT_TRUE(finished);
}

}  // namespace
}  // namespace quorate
