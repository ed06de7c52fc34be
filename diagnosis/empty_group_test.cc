#include "diagnosis/empty_group.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

// The members committed every five seconds up to offset 100 of orders/0, and left a minute ago.
class EmptyGroupTest : public ::testing::Test {
 protected:
  using State = EmptyGroupState;
  static constexpr WallMillis kTestNow = 1'800'000'000'000;
  static WallMillis Ago(int64_t seconds) { return kTestNow - (seconds * 1000); }

  EmptyGroupTest() {
    group_.before.positions[{"orders", 0}] = {.committed = 100, .begin = 0, .end = 900};
    group_.after = group_.before;
    group_.now = kTestNow;
    group_.history.rebalances = {Ago(60)};
    for (int i = 4; i >= 0; --i) Commit(60 + (5 * i), 100 - i);
  }

  void Commit(int64_t ago, int64_t offset, const PartitionName& name = {"orders", 0}) {
    group_.history.commits[name].push_back({Ago(ago), offset});
    group_.after.positions[name].committed = offset;
  }
  // A commit that a broker's journal lists.
  void Reset(int64_t ago, int64_t offset, const PartitionName& name = {"orders", 0}) {
    Commit(ago, offset, name);
    pb::OffsetChange& change = *journal_.emplace_back().mutable_offset_change();
    change.set_kind(pb::OffsetChange::RESET);
    change.set_topic(name.first);
    pb::OffsetChange::Partition& partition = *change.add_partitions();
    partition.set_index(name.second);
    partition.set_after(offset);
  }
  State Judged() const {
    WatchedGroup group = group_;
    DropLastResets(journal_, &group.history);
    return StateOfEmptyGroup(group);
  }

  WatchedGroup group_;
  OffsetChanges journal_;
};

TEST_F(EmptyGroupTest, RewindsAreResetsWithoutAJournal) {
  EXPECT_FALSE(HasCommitsAfterMembers(group_.history));
  Commit(9, 50);
  Commit(2, 2);
  Commit(2, 7, {"orders", 1});
  EXPECT_TRUE(HasCommitsAfterMembers(group_.history));
  EXPECT_EQ(Judged(), State::kAbandoned);
}

TEST_F(EmptyGroupTest, ThePauseBeforeARewindIsNoPauseBetweenRuns) {
  Commit(9, 50);
  group_.history.rebalances.push_back(Ago(5));  // A member came, and left without a commit.
  EXPECT_EQ(Judged(), State::kAbandoned);
}

TEST_F(EmptyGroupTest, TheJournalTellsOfForwardResetsAndTheirRepetitions) {
  for (int i = 1; i <= 3; ++i) {
    Reset(20 - (4 * i), 100 + i);
    EXPECT_EQ(Judged(), State::kAbandoned) << i;
  }
  Commit(2, 103);
  EXPECT_EQ(Judged(), State::kAbandoned);
}

TEST_F(EmptyGroupTest, ResetsOfManyTopicsAreNoSeries) {
  for (int i = 0; i < 10; ++i) Reset(30 - (3 * i), 5, {"topic-" + std::to_string(i), 0});
  EXPECT_EQ(Judged(), State::kAbandoned);
}

TEST_F(EmptyGroupTest, AResetWhileTheGroupIsWatchedIsNoProgress) {
  group_.span = 3000;
  Reset(1, 120);
  EXPECT_EQ(Judged(), State::kAbandoned);
}

TEST_F(EmptyGroupTest, TheMembersRhythmDoesNotMakeAJobOfOneCommit) {
  Commit(2, 120);
  EXPECT_EQ(Judged(), State::kMayBeCommitting);
  EXPECT_TRUE(EmptyGroupFindings(group_, {}).at(0).is_unproven);
  group_.now += 125'000;
  EXPECT_EQ(Judged(), State::kAbandoned);
}

TEST_F(EmptyGroupTest, AJobMayTakeOverAfterAReset) {
  Reset(40, 200);
  for (int i = 1; i <= 3; ++i) Commit(32 - (10 * i), 200 + i);
  EXPECT_EQ(Judged(), State::kCommitting);
}

TEST_F(EmptyGroupTest, AJobMayCommitThroughAnAdminClient) {
  for (int i = 1; i <= 6; ++i) Reset(50 - (8 * i), 100 + i);
  EXPECT_EQ(Judged(), State::kCommitting);
}

}  // namespace
}  // namespace quorate
