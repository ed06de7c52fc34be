#include "broker/replica/log_dirs/quarantine_rules.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "broker/replica/log_dirs/seen_deletions.h"
#include "broker/replica/testing/handle_world.h"
#include "metadata/entry_records.h"
#include "metadata/image_records.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

// A log with three records of leader epoch 1, and a partition that broker 1 has left.
struct QuarantineRulesTest : ::testing::Test, testing::HandleWorld {
  QuarantineRulesTest() {
    Append(3);
    last.replicas = last.isr = testing::Replicas({1, 2});
    last.leader = NodeId(2);
    last.leader_epoch = LeaderEpoch(1);
    state = last;
    state.replicas = state.isr = testing::Replicas({2});
    state.leader_epoch = LeaderEpoch(5);
  }
  MetadataImage ImageAt(int64_t index) const {
    const std::vector<std::string> records = {
        testing::TopicRecord("t", id.topic_id),
        RecordOf(id.topic_id, id.partition, state).SerializeAsString()};
    return ImageOfRecords(LogIndex(index), Term(1), records).value();
  }
  bool SavesTail(int64_t from, int64_t high_watermark) const {
    return MustSaveTail(*handle.log(), Offset(from), Offset(high_watermark), state);
  }
  bool QuarantinesReplica(int64_t index = 20) const {
    return MustQuarantineReplica(NodeId(1), id, last, ImageAt(10), ImageAt(index));
  }

  PartitionState last;
  PartitionState state;
};

TEST_F(QuarantineRulesTest, ATailIsSavedBelowTheHighWatermark) {
  EXPECT_TRUE(SavesTail(1, 2));
  EXPECT_FALSE(SavesTail(2, 2));
}

TEST_F(QuarantineRulesTest, ATailFromBeforeAnUncleanElectionIsSavedAboveItToo) {
  state.recovery.unclean_epoch = LeaderEpoch(2);
  EXPECT_TRUE(SavesTail(2, 0));
  EXPECT_FALSE(SavesTail(3, 0)) << "nothing is truncated";
  state.recovery.unclean_epoch = LeaderEpoch(1);
  EXPECT_FALSE(SavesTail(2, 0)) << "the leader of that election wrote these records";
}

TEST_F(QuarantineRulesTest, ARescueMayHaveLostEachRecordOfTheLog) {
  state.leader_epoch = LeaderEpoch(kEpochsSkippedByRescue + 7);
  EXPECT_TRUE(MayBeLost(*handle.log(), Offset(0), state));
  EXPECT_TRUE(MayBeLost(*handle.log(), Offset(2), state));
  EXPECT_FALSE(MayBeLost(*handle.log(), Offset(-1), state));
  EXPECT_FALSE(MayBeLost(*handle.log(), Offset(3), state));
}

TEST_F(QuarantineRulesTest, AnOrdinaryReassignmentDeletesTheReplica) {
  EXPECT_FALSE(QuarantinesReplica());
  EXPECT_FALSE(MustQuarantineAtStart(&state, ImageAt(20)));
  EXPECT_FALSE(QuarantineRuleForKeptLogs(ImageAt(10), ImageAt(20))(id));
}

TEST_F(QuarantineRulesTest, ALogThatARescueDoesNotAssignIsQuarantined) {
  EXPECT_TRUE(QuarantinesReplica(kIndexesSkippedByRescue));
  EXPECT_TRUE(MustQuarantineAtStart(&state, ImageAt(kIndexesSkippedByRescue)));
  EXPECT_TRUE(QuarantineRuleForKeptLogs(ImageAt(10), ImageAt(kIndexesSkippedByRescue))(id));
}

TEST_F(QuarantineRulesTest, AReplicaIsQuarantinedUnlessItWasInSyncSinceTheUncleanElection) {
  state.recovery.unclean_epoch = LeaderEpoch(3);
  EXPECT_TRUE(QuarantinesReplica());
  EXPECT_TRUE(MustQuarantineAtStart(&state, ImageAt(20)));
  last.leader_epoch = LeaderEpoch(3);
  EXPECT_FALSE(QuarantinesReplica());
  last.isr = testing::Replicas({2});
  EXPECT_TRUE(QuarantinesReplica());
}

TEST_F(QuarantineRulesTest, NoLogIsDeletedWhileItsPartitionLacksALeaderOrIsUnknown) {
  state.leader = kNoNode;
  state.isr.clear();
  EXPECT_TRUE(QuarantinesReplica());
  EXPECT_TRUE(MustQuarantineAtStart(&state, ImageAt(20)));
  EXPECT_TRUE(QuarantineRuleForKeptLogs(ImageAt(10), ImageAt(20))(id));
  EXPECT_TRUE(MustQuarantineAtStart(nullptr, ImageAt(20)));
}

TEST_F(QuarantineRulesTest, ALogThatHasFollowedTheUnprovenLeaderIsDeleted) {
  state.recovery.unclean_epoch = LeaderEpoch(3);
  for (const int epoch : {2, 3}) {
    EXPECT_EQ(MustQuarantineAtStart(&state, ImageAt(20), LeaderEpoch(epoch)), epoch < 3);
    EXPECT_EQ(
        MustQuarantineReplica(NodeId(1), id, last, ImageAt(10), ImageAt(20), LeaderEpoch(epoch)),
        epoch < 3);
  }
}

TEST_F(QuarantineRulesTest, ADeletionCountsUnlessItsTopicIsBackOrARescueFollows) {
  MetadataDelta delta;
  delta.topics_deleted = {id.topic_id, testing::TestUuid(4711)};
  SeenDeletions deletions;
  deletions.Follow(ImageAt(10), delta, /*remembers=*/true);
  EXPECT_EQ(deletions.Permanent(ImageAt(20)), std::set{testing::TestUuid(4711)});
  deletions.Follow(ImageAt(kIndexesSkippedByRescue), delta, /*remembers=*/true);
  EXPECT_TRUE(deletions.Permanent(ImageAt(kIndexesSkippedByRescue)).empty());
}

}  // namespace
}  // namespace quorate
