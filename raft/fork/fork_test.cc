// Node 1 is reverted, node 2 is intact, and node 3 is behind.
#include <gtest/gtest.h>

#include <optional>

#include "base/fault_point.h"
#include "raft/fork/commit_point.h"
#include "raft/fork/forked_nodes.h"
#include "raft/testing/bound_cluster.h"

namespace quorate {
namespace {

struct ForkCluster : BoundCluster {
  using BoundCluster::BoundCluster;

  // Nodes 1 and 2 commit a record in each of `terms`. Then all are down, and node 1 is reverted.
  void LoseTerms(int terms) {
    StartBound();
    KillEach({1, 2, 3});
    const Files copy = CopyDisk(1);
    for (int i = 0; i < terms; ++i) {
      StartEach({1, 2});
      Commit("lost");
      lost = raft(2).core().committed();
      PowerCut(2);
      Kill(1);
    }
    RevertDisk(1, copy);
  }
  void ExpectNode2StopsIntact() {
    node(2).fatal.clear();
    StartEach({2});
    world.RunFor(Millis(10'000));
    ASSERT_EQ(node(2).fatal.size(), 1u);
    EXPECT_EQ(raft(2).core().committed(), lost);
    EXPECT_EQ(raft(2).log().end_offset().value(), lost.end.value());
    for (const int number : {1, 2, 3}) EXPECT_EQ(ForkedAt(number), std::set{NodeId(2)});
    for (const int number : {1, 3}) EXPECT_TRUE(node(number).fatal.empty());
    Kill(2);
  }
  std::set<NodeId> ForkedAt(int number) { return ReadForkedNodes(node(number).files, kLog); }

  raft::TermEnd lost;
};

TEST(Fork, IsDetectedAtEqualTermsAndIndexesAfterAPowerCut) {
  int equal = 0;
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    ForkCluster cluster(3, seed);
    cluster.LoseTerms(1);
    cluster.StartEach({1, 3});
    cluster.Commit("kept");
    equal += cluster.raft(3).core().committed() == cluster.lost ? 1 : 0;
    cluster.ExpectNode2StopsIntact();
    cluster.ExpectNode2StopsIntact();
  }
  EXPECT_GT(equal, 0);
}

TEST(Fork, TheReturningNodeIsNotElectedEvenWithAHigherTerm) {
  ForkCluster cluster;
  cluster.LoseTerms(4);
  cluster.StartEach({1, 3});
  cluster.Commit("kept");
  cluster.KillEach({1, 3});
  cluster.StartEach({1, 3});
  cluster.ExpectNode2StopsIntact();
}

TEST(Fork, IsDetectedWhenASnapshotHasReplacedIt) {
  ForkCluster cluster;
  cluster.LoseTerms(1);
  cluster.takes_snapshots = true;
  cluster.StartEach({1, 3});
  cluster.Commit("kept", 40);
  cluster.KillEach({1, 3});
  cluster.StartEach({1, 3});
  ASSERT_GT(cluster.raft(cluster.WaitForLeader()).core().log_start(), cluster.lost.end);
  cluster.ExpectNode2StopsIntact();
}

TEST(Fork, IsRememberedUntilTheNodeHasRejoined) {
  ForkCluster cluster;
  cluster.LoseTerms(1);
  cluster.StartEach({1, 3});
  cluster.Commit("kept");
  cluster.ExpectNode2StopsIntact();
  cluster.KillEach({1, 3});
  cluster.StartEach({1, 3});
  cluster.Commit("kept");
  EXPECT_EQ(cluster.ForkedAt(3), std::set{NodeId(2)});
  cluster.ReplaceDisk(2);
  cluster.StartEach({2});
  ASSERT_TRUE(cluster.WaitUntilBound());
  for (const int node : {1, 2, 3}) EXPECT_TRUE(cluster.ForkedAt(node).empty());
}

TEST(Fork, AnUncommittedTermOfAnotherLeaderIsTruncated) {
  ForkCluster cluster;
  cluster.LoseTerms(1);
  ASSERT_TRUE(cluster.node(2).files.Remove(cluster.PathOf("commit-point")).ok());
  cluster.StartEach({1, 3});
  cluster.Commit("kept");
  ASSERT_EQ(cluster.raft(3).core().committed(), cluster.lost);
  cluster.StartEach({2});
  ASSERT_TRUE(cluster.WaitForAll());
  EXPECT_EQ(cluster.heard(2).records, std::vector<std::string>{"kept"});
}

TEST(Fork, DoesNotHappenIfTheIntactNodeStartsAtAboutTheSameTime) {
  for (const bool has_bug : {false, true}) {
    std::optional<ScopedMutants> mutant;
    if (has_bug) mutant.emplace("vote-without-probing");
    ForkCluster cluster;
    cluster.LoseTerms(1);
    cluster.StartEach({1, 3});
    cluster.world.RunFor(Millis(400));
    cluster.StartEach({2});
    cluster.world.RunFor(Millis(3000));
    EXPECT_EQ(cluster.node(2).fatal.empty(), !has_bug);
    EXPECT_EQ(cluster.heard(1).records.size(), has_bug ? 0u : 1u);
  }
}

TEST(Fork, ARevertedFollowerOfARunningLeaderCatchesUp) {
  BoundCluster cluster;
  cluster.StartBound();
  const int follower = cluster.leader() % 3 + 1;
  const auto copy = cluster.CopyDisk(follower);
  cluster.Kill(follower % 3 + 1);
  cluster.Commit("a", 3);
  cluster.Kill(follower);
  cluster.RevertDisk(follower, copy);
  cluster.StartEach({follower});
  cluster.Commit("b");
  EXPECT_EQ(cluster.heard(follower).records.size(), 4u);
}

TEST(Fork, CrashesOfIntactNodesAreNone) {
  ForkCluster cluster;
  cluster.StartBound();
  for (int round = 0; round < 20; ++round) {
    if (round % 3 == 0) cluster.IsolateNode(cluster.leader());
    ASSERT_TRUE(cluster.Propose(cluster.leader(), {"in flight"}).ok());
    cluster.world.RunFor(Micros(round * 300));
    for (const int node : {1, 2, 3}) round % 2 == 0 ? cluster.Kill(node) : cluster.PowerCut(node);
    cluster.world.Heal();
    cluster.StartAll();
    cluster.Commit("a");
  }
  for (const int node : {1, 2, 3}) {
    EXPECT_TRUE(cluster.node(node).fatal.empty());
    EXPECT_TRUE(cluster.ForkedAt(node).empty());
  }
}

TEST(CommitPoint, DelaysRecordsOnlyForALimitedTime) {
  BoundCluster cluster;
  cluster.StartBound();
  cluster.node(1).files.set_hook([](MemoryFileSystem::Op, const std::string& path) {
    return path.ends_with("commit-point") ? absl::ResourceExhaustedError("full") : absl::OkStatus();
  });
  ASSERT_TRUE(cluster.Propose(cluster.leader(), {"a"}).ok());
  cluster.world.RunFor(CommitPoint::kMaxDelay / 2);
  EXPECT_EQ(cluster.heard(2).records.size(), 1u);
  EXPECT_EQ(cluster.heard(1).records.size(), 0u);
  cluster.world.RunFor(CommitPoint::kMaxDelay);
  EXPECT_EQ(cluster.heard(1).records.size(), 1u);
}

}  // namespace
}  // namespace quorate
