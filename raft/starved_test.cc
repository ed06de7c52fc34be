// Nodes whose disks are full: they wait, the others go on, and nobody dies of it (scenario G4).
#include <gtest/gtest.h>

#include "raft/raft_node.h"
#include "raft/testing/test_cluster.h"

namespace quorate {
namespace {

class StarvedTest : public testing::Test {
 protected:
  StarvedTest() {
    cluster_.StartAll();
    leader_ = cluster_.WaitForLeader();
    EXPECT_TRUE(cluster_.WaitForAll());
    follower_ = leader_ % 3 + 1;
    for (int n = 1; n <= 3; ++n) {
      cluster_.node(n).files.set_hook([this, n](MemoryFileSystem::Op op, const std::string& path) {
        const bool needs_space = op == MemoryFileSystem::Op::kOpenNew ||
                                 op == MemoryFileSystem::Op::kWrite ||
                                 op == MemoryFileSystem::Op::kPreallocate;
        return full_.contains(n) && needs_space ? absl::ResourceExhaustedError(path + ": full")
                                                : absl::OkStatus();
      });
    }
  }

  // The same records everywhere, and nobody gave up.
  void ExpectAllWell(const std::vector<std::string>& records) {
    full_.clear();
    ASSERT_TRUE(cluster_.WaitForAll());
    for (int n = 1; n <= 3; ++n) {
      EXPECT_EQ(cluster_.heard(n).records, records) << n;
      EXPECT_TRUE(cluster_.node(n).fatal.empty()) << n;
    }
  }

  TestCluster cluster_{3, 0};
  int leader_ = 0;
  int follower_ = 0;
  std::set<int> full_;
};

TEST_F(StarvedTest, AFollowerWaitsAndCatchesUp) {
  full_.insert(follower_);
  for (const char* record : {"a", "b", "c"}) ASSERT_TRUE(cluster_.Propose(leader_, {record}).ok());
  cluster_.world.RunFor(Millis(3000));
  EXPECT_EQ(cluster_.leader(), leader_);
  EXPECT_EQ(cluster_.heard(leader_).records.size(), 3u);
  EXPECT_TRUE(cluster_.heard(follower_).records.empty());
  ExpectAllWell({"a", "b", "c"});
}

TEST_F(StarvedTest, ALeaderHandsOver) {
  full_.insert(leader_);
  EXPECT_EQ(cluster_.Propose(leader_, {"lost"}).status().code(), absl::StatusCode::kUnavailable);
  ASSERT_TRUE(cluster_.world.RunUntil(
      [this] { return cluster_.leader() != 0 && cluster_.leader() != leader_; }, Millis(1000)));
  ASSERT_TRUE(cluster_.Propose(cluster_.leader(), {"a"}).ok());
  cluster_.world.RunFor(Millis(2000));
  EXPECT_NE(cluster_.leader(), leader_);
  ExpectAllWell({"a"});
}

TEST_F(StarvedTest, AVoteWaitsForSpaceAndAnElectionForAVote) {
  full_.insert(follower_);
  cluster_.Kill(leader_);
  cluster_.world.RunFor(Millis(3000));
  EXPECT_EQ(cluster_.leader(), 0);  // one cannot vote, and there is no majority without it
  full_.clear();
  ASSERT_TRUE(cluster_.world.RunUntil([this] { return cluster_.leader() != 0; }, Millis(5000)));
  ASSERT_TRUE(cluster_.Start(leader_).ok());
  ExpectAllWell({});
}

TEST_F(StarvedTest, WithoutSpaceAnywhereTheClusterWaits) {
  ASSERT_TRUE(cluster_.Propose(leader_, {"a"}).ok());
  ASSERT_TRUE(cluster_.WaitForAll());
  full_ = {1, 2, 3};
  EXPECT_FALSE(cluster_.Propose(leader_, {"lost"}).ok());
  cluster_.world.RunFor(Millis(20'000));
  full_.clear();
  ASSERT_TRUE(cluster_.world.RunUntil([this] { return cluster_.leader() != 0; }, Millis(5000)));
  ASSERT_TRUE(cluster_.Propose(cluster_.leader(), {"b"}).ok());
  ExpectAllWell({"a", "b"});
}

TEST_F(StarvedTest, AShutdownDoesNotWaitForSpace) {
  full_.insert(follower_);
  ASSERT_TRUE(cluster_.Propose(leader_, {"a"}).ok());
  cluster_.world.RunFor(Millis(1000));
  bool done = false;
  cluster_.world.On(cluster_.node(follower_).loop.get(),
                    [&] { cluster_.raft(follower_).Shutdown([&done] { done = true; }); });
  EXPECT_TRUE(cluster_.world.RunUntil([&done] { return done; }, Millis(2000)));
}

TEST_F(StarvedTest, AVoteThatFoundNoSpaceDoesNotLookWrittenAfterAShutdown) {
  int tries = 0;
  cluster_.node(follower_).files.set_hook(
      [&tries](MemoryFileSystem::Op, const std::string& path) -> absl::Status {
        if (path.find("quorum-state") == std::string::npos) return absl::OkStatus();
        ++tries;
        return absl::ResourceExhaustedError("full");
      });
  cluster_.Kill(leader_);
  // The node has not heard yet how the second try ended.
  ASSERT_TRUE(cluster_.world.RunUntil([&tries] { return tries == 2; }, Millis(5000)));
  bool done = false;
  cluster_.world.On(cluster_.node(follower_).loop.get(),
                    [&] { cluster_.raft(follower_).Shutdown([&done] { done = true; }); });
  cluster_.world.RunFor(Millis(1000));
  EXPECT_TRUE(done);
  EXPECT_TRUE(cluster_.raft(follower_).persisting());
}

TEST_F(StarvedTest, RecordsWhoseSyncHasFailedAreDurableOnlyOnceTheyAreWrittenAgain) {
  MemoryFileSystem& files = cluster_.node(follower_).files;
  const LogIndex synced = cluster_.raft(follower_).core().durable_end();
  files.faults().is_unwritable = [](std::string_view path) { return path.ends_with(".log"); };
  const std::string record(40'000, 'a');
  ASSERT_TRUE(cluster_.Propose(leader_, {record}).ok());
  ASSERT_TRUE(cluster_.world.RunUntil([this] { return !cluster_.node(follower_).fatal.empty(); },
                                      Millis(1000)));
  cluster_.node(follower_).fatal.clear();
  cluster_.Kill(follower_);
  files.faults().is_unwritable = nullptr;
  files.faults().full = true;
  ASSERT_EQ(cluster_.Start(follower_), absl::OkStatus());
  cluster_.world.RunFor(Millis(3000));
  EXPECT_GT(cluster_.raft(follower_).core().log_end(), synced);
  EXPECT_LE(cluster_.raft(follower_).core().durable_end(), synced);
  files.faults().full = false;
  ASSERT_TRUE(cluster_.world.RunUntil(
      [&] { return cluster_.raft(follower_).core().durable_end() > synced; }, Millis(3000)));
  cluster_.world.RunFor(Millis(1000));
  cluster_.PowerCut(follower_);
  ASSERT_EQ(cluster_.Start(follower_), absl::OkStatus());
  EXPECT_GT(cluster_.raft(follower_).core().log_end(), synced);
  ExpectAllWell({record});
}

}  // namespace
}  // namespace quorate
