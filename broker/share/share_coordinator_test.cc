#include "broker/share/share_coordinator.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/testing/test_loop.h"
#include "broker/coordinator/fake_topic_log.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using enum StateCall::Kind;

class ShareCoordinatorTest : public ::testing::Test {
 protected:
  static constexpr PartitionIndex kShard{0};

  ShareCoordinatorTest() {
    images_.Update(std::make_shared<const MetadataImage>(
        testing::ImageOf({testing::TopicRecord("t", key_.partition.topic_id),
                          testing::PartitionRecord(key_.partition.topic_id, 0, {1})})));
    coordinator_.Start();
    Reload();
    Call({kInitialize, key_, {3}});
  }
  void Reload() {
    log_.Lead(kShard, ++epoch_);
    loop_.RunPosted();
  }
  StateResult Call(StateCall call) {
    StateResult result{KafkaError::kUnknownServerError};
    coordinator_.Call(std::move(call), [&result](StateResult got) { result = std::move(got); });
    loop_.RunPosted();
    return result;
  }
  StateResult Read(int leader) { return Call({kRead, key_, {0, LeaderEpoch(leader)}}); }
  KafkaError Write(int leader, int64_t start, std::vector<ShareBatch> batches = {}) {
    return Call({kWrite, key_, {3, LeaderEpoch(leader), start, std::move(batches)}}).error;
  }

  ShareKey key_{"g", {testing::TestUuid(1), PartitionIndex(0)}};
  TestLoop loop_;
  ImageView images_{&loop_};
  FakeTopicLog log_{&loop_};
  ShareCoordinator coordinator_{{&loop_, &log_, &images_}, {.topic_partitions = 1}};
  int epoch_ = 0;
};

TEST_F(ShareCoordinatorTest, AReadFencesEarlierLeadersAndAResetAllOfThem) {
  EXPECT_EQ(Write(0, 1), KafkaError::kFencedStateEpoch);
  Read(0);
  Reload();
  EXPECT_EQ(Write(0, 1), KafkaError::kNone);
  Read(2);
  EXPECT_EQ(Write(0, 2), KafkaError::kFencedLeaderEpoch);
  EXPECT_EQ(Read(1).error, KafkaError::kFencedLeaderEpoch);
  Call({kInitialize, key_, {4, kNoLeaderEpoch, 0}});
  EXPECT_EQ(Write(2, 5), KafkaError::kFencedStateEpoch);
  EXPECT_EQ(Read(2).state.start, 0);
}

TEST_F(ShareCoordinatorTest, ARepeatedReadNeedsACommitToo) {
  Read(0);
  log_.refuse = kafka::KafkaStatus(KafkaError::kNotEnoughReplicas);
  EXPECT_EQ(Read(0).error, KafkaError::kCoordinatorNotAvailable);
}

TEST_F(ShareCoordinatorTest, LateAndRepeatedCallsUndoNothing) {
  Read(0);
  Write(0, 5, {{7, 8, DeliveryState::kAcknowledged, 1}});
  const ShareState before = Read(0).state;
  Write(0, 2, {{7, 7, DeliveryState::kAvailable, 2}});
  EXPECT_FALSE(Call({kInitialize, key_, {9}}).was_missing);
  Call({kInitialize, key_, {3, kNoLeaderEpoch, 0}});
  EXPECT_EQ(Call({kInitialize, key_, {2, kNoLeaderEpoch, 0}}).error, KafkaError::kFencedStateEpoch);
  Reload();
  EXPECT_EQ(Read(0).state, before);
}

TEST_F(ShareCoordinatorTest, StateBeyondTheNewLeadersLogIsDiscardedWithTheFencing) {
  Read(0);
  Write(0, 5, {{7, 12, DeliveryState::kAcknowledged, 1}});
  EXPECT_EQ(Call({kRead, key_, {0, LeaderEpoch(2)}, LeaderEpoch(1), 9}).error,
            KafkaError::kFencedStateEpoch);
  Call({kRead, key_, {0, LeaderEpoch(2)}, LeaderEpoch(0), 9});
  Reload();
  EXPECT_EQ(Read(2).state.batches,
            std::vector<ShareBatch>({{7, 8, DeliveryState::kAcknowledged, 1}}));
  EXPECT_EQ(Call({kRead, key_, {0, LeaderEpoch(3)}, LeaderEpoch(2), 4}).state.start, 4);
}

TEST_F(ShareCoordinatorTest, TheStateKeepsTheHistoryOfItsLastReaderOrTheEpochOfItsReset) {
  const LeaderEpoch current = images_.image()->FindPartition(key_.partition)->leader_epoch;
  EXPECT_TRUE(Call({kSummary, key_}).state.history.empty());
  Call({kInitialize, key_, {4, kNoLeaderEpoch, 30}});
  EXPECT_EQ(Call({kSummary, key_}).state.history, LogHistory({{current}}));
  const LogHistory history = {{LeaderEpoch(5)}, {LeaderEpoch(2), 10}};
  Call({kRead, key_, {0, LeaderEpoch(5), -1, {}, history}});
  Reload();
  EXPECT_EQ(Call({kSummary, key_}).state.history, history);
  Call({kInitialize, key_, {5, kNoLeaderEpoch, 20}});
  EXPECT_EQ(Call({kSummary, key_}).state.history, history);
}

TEST_F(ShareCoordinatorTest, TheLogIsTrimmedPastAnIdleKeyWithoutLosingIt) {
  const ShareKey idle{"idle", key_.partition};
  Call({kInitialize, idle, {1, kNoLeaderEpoch, 42}});
  Read(0);
  for (int start = 0; start <= 7000; ++start) ASSERT_EQ(Write(0, start), KafkaError::kNone);
  EXPECT_GT(log_.Find(kShard)->start, Offset(2000));
  log_.chunk_batches = 1000;
  Reload();
  EXPECT_EQ(Read(0).state.start, 7000);
  EXPECT_EQ(Call({kSummary, idle}).state.start, 42);
}

TEST_F(ShareCoordinatorTest, TheLogIsTrimmedAndRestsAfterTheClockStepsBack) {
  loop_.StepWallClock(-std::chrono::hours(24));
  Call({kInitialize, {"later", key_.partition}, {1, kNoLeaderEpoch, 42}});
  Call({kInitialize, {"later", key_.partition}, {2, kNoLeaderEpoch, 43}});
  loop_.Advance(std::chrono::hours(1));
  const TopicLog::Positions rested = *log_.Find(kShard);
  EXPECT_EQ(rested.start + 2, rested.end);
  loop_.Advance(std::chrono::hours(1));
  EXPECT_EQ(log_.Find(kShard)->end, rested.end);
}

TEST_F(ShareCoordinatorTest, TheStateOfALostTopicIsDeleted) {
  const ImagePtr with_topic = images_.image();
  images_.Update(std::make_shared<const MetadataImage>());
  loop_.Advance(coordinator_.options().prune_interval);
  images_.Update(with_topic);
  EXPECT_EQ(Read(0).error, KafkaError::kInvalidRequest);
}

}  // namespace
}  // namespace quorate
