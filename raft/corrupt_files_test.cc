// After a flipped bit or a lost file, a voter either has all its state, or refuses to start.
#include <glog/logging.h>
#include <gtest/gtest.h>

#include <tuple>

#include "absl/strings/match.h"
#include "raft/testing/bound_cluster.h"

namespace quorate {
namespace {

class CorruptFiles : public ::testing::TestWithParam<bool> {
 protected:
  // Leaves node 1 with three terms. The last has only its leader change.
  void SetUp() override {
    FLAGS_minloglevel = google::GLOG_FATAL;
    cluster.takes_snapshots = GetParam();
    cluster.StartBound();
    for (const int records : {GetParam() ? 28 : 1, 2}) {
      cluster.Commit("a", records);
      cluster.KillEach({1, 2, 3});
      cluster.StartBound();
    }
    ASSERT_EQ(cluster.raft(1).core().log_start() > LogIndex(0), GetParam());
    cluster.world.RunFor(Millis(100));
    expected = StateOfNode1();
    cluster.KillEach({1, 2, 3});
    cluster.StartEach({1});  // cuts off the preallocated space
    cluster.Kill(1);
    intact = cluster.CopyDisk(1);
  }
  void TearDown() override { FLAGS_minloglevel = log_level; }

  using State = std::tuple<Term, raft::ReplicaKey, Term, LogIndex, std::string>;
  State StateOfNode1() {
    const raft::RaftCore& core = cluster.raft(1).core();
    if (first_batch == 0) first_batch = cluster.raft(1).first_batch();
    return {core.term(), core.hard_state().voted_for, core.term_starts().last_term(),
            core.log_end(), core.voters().ToString()};
  }
  void ExpectIntactOrRefused(const BoundCluster::Files& files, const std::string& fault) {
    cluster.RevertDisk(1, files);
    // A refusal must not make the next start succeed with less.
    for (int start = 0; start < 2; ++start) {
      const absl::Status started = cluster.Start(1);
      if (started.ok()) {
        EXPECT_EQ(StateOfNode1(), expected) << fault;
        const uint64_t name = cluster.raft(1).first_batch();
        EXPECT_TRUE(name == 0 || name == first_batch) << fault;
        return cluster.Kill(1);
      }
      EXPECT_TRUE(absl::StrContains(started.message(), "run `mv ")) << fault << ": " << started;
    }
  }

  const int log_level = FLAGS_minloglevel;
  BoundCluster cluster;
  BoundCluster::Files intact;
  State expected;
  uint64_t first_batch = 0;
};

TEST_P(CorruptFiles, ALostFile) {
  for (const auto& [name, bytes] : intact) {
    BoundCluster::Files files = intact;
    files.erase(name);
    ExpectIntactOrRefused(files, name);
  }
}

TEST_P(CorruptFiles, AFlippedBit) {
  for (const auto& [name, bytes] : intact) {
    for (size_t at = 0; at < bytes.size() && !HasFailure(); ++at) {
      if (bytes.find_first_not_of('\0', at) > at + 16) continue;  // padding
      for (const size_t bit : {size_t{0}, 1 + at % 7}) {
        BoundCluster::Files files = intact;
        files[name][at] = static_cast<char>(bytes[at] ^ (1 << bit));
        ExpectIntactOrRefused(files, name + " at " + std::to_string(at));
      }
    }
  }
}

INSTANTIATE_TEST_SUITE_P(WithSnapshots, CorruptFiles, ::testing::Bool());

TEST(CorruptLeader, StopsInsteadOfServingAWrongTermOrSnapshot) {
  for (const bool in_snapshot : {false, true}) {
    BoundCluster cluster;
    cluster.takes_snapshots = in_snapshot;
    cluster.StartBound();
    cluster.Kill(3);
    cluster.ReplaceDisk(3);
    cluster.Commit("a", 30);
    cluster.world.RunFor(Millis(100));
    const int leader = cluster.leader();
    const std::string name = in_snapshot ? SnapshotFileName(cluster.raft(leader).core().snapshot())
                                         : "00000000000000000000.log";
    cluster.node(leader).files.CorruptByte(cluster.PathOf(name), in_snapshot ? 70 : 15, '~');
    cluster.StartEach({3});
    cluster.world.RunFor(Millis(3000));
    EXPECT_EQ(cluster.node(leader).fatal.size(), 1u);
    EXPECT_EQ(cluster.raft(3).log_end_index(), LogIndex(0));
  }
}

}  // namespace
}  // namespace quorate
