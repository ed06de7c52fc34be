#include "broker/share/share_partition.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "base/random.h"
#include "broker/share/share_leader.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using enum AckType;

class SharePartitionTest : public ::testing::Test {
 protected:
  Acquisition Take(const std::string& member, int64_t first, int64_t last, int64_t count = 500,
                   bool is_exact = false) {
    Acquisition taken{std::make_shared<const ShareHolder>(ShareHolder{member}),
                      now_ + limits_.lock_duration, count, is_exact};
    window_->Offer(first, last, limits_, &taken);
    return taken;
  }
  KafkaError Ack(const std::string& member, const std::vector<AckRange>& ranges) {
    return window_->Acknowledge(member, ranges, limits_, now_);
  }
  void Write(bool reaches_store = true, bool is_confirmed = true) {
    const ShareState change = window_->StartWrite();
    if (reaches_store) stored_.Merge(change.start, change.batches);
    window_->FinishWrite(is_confirmed);
  }

  ShareLimits limits_{5, 100, Millis(1000)};
  MonoTime now_;
  ShareState stored_{1, LeaderEpoch(0), 0};
  std::unique_ptr<SharePartition> window_ = std::make_unique<SharePartition>(stored_);
};

TEST_F(SharePartitionTest, AFetchTakesWholeBatchesUnlessItIsExact) {
  EXPECT_EQ(Take("a", 0, 9, 3).records, 10);
  EXPECT_EQ(Take("b", 0, 9).records, 0);
  EXPECT_EQ(Take("b", 10, 19, 3, true).records, 3);
  EXPECT_EQ(window_->NextOffset(limits_), 13);
}

TEST_F(SharePartitionTest, LocksOnTrimmedRecordsDoNotHoldUpTheWindow) {
  Take("a", 0, 99);
  EXPECT_EQ(window_->NextOffset(limits_), std::nullopt);
  EXPECT_TRUE(window_->TrimTo(60));
  EXPECT_FALSE(window_->TrimTo(60));
  EXPECT_EQ(window_->NextOffset(limits_), 100);
  EXPECT_EQ(Ack("a", {{0, 79, kAccept}}), KafkaError::kNone);
  EXPECT_EQ(window_->StartWrite().start, 80);
  EXPECT_TRUE(window_->TrimTo(500));
  window_->FinishWrite(false);
  Write();
  EXPECT_EQ(stored_.start, 500);
  EXPECT_EQ(window_->NextDeadline(), MonoTime::Max());
}

TEST_F(SharePartitionTest, OnlyTheHolderAcknowledgesAndAllOrNothing) {
  Take("a", 0, 4);
  Take("b", 5, 9);
  EXPECT_EQ(Ack("a", {{0, 4, kAccept}, {5, 5, kAccept}}), KafkaError::kInvalidRecordState);
  EXPECT_EQ(Ack("b", {{5, INT64_MAX, kAccept}}), KafkaError::kInvalidRecordState);
  EXPECT_FALSE(window_->IsDirty());
  EXPECT_EQ(Ack("a", {{0, 4, kAccept}}), KafkaError::kNone);
  EXPECT_EQ(Ack("a", {{0, 4, kAccept}}), KafkaError::kInvalidRecordState);
}

TEST_F(SharePartitionTest, AnAcknowledgementCountsOnceStoredAndIsRolledBackOtherwise) {
  Take("a", 0, 4);
  Ack("a", {{0, 2, kAccept}, {3, 3, kRelease}});
  EXPECT_EQ(window_->NextOffset(limits_), 5);
  Write(false, false);
  EXPECT_EQ(window_->start(), 0);
  EXPECT_EQ(Ack("a", {{0, 2, kAccept}, {3, 3, kRelease}}), KafkaError::kNone);
  Write();
  EXPECT_EQ(window_->NextOffset(limits_), 3);
  EXPECT_EQ(stored_.start, 3);
}

TEST_F(SharePartitionTest, AnOpenRecordHoldsTheStartAndFillsTheWindow) {
  Take("a", 0, 99);
  Ack("a", {{1, 99, kAccept}});
  Write();
  EXPECT_EQ(stored_.start, 0);
  EXPECT_EQ(stored_.CompleteCount(), 99);
  EXPECT_EQ(window_->NextOffset(limits_), std::nullopt);
  EXPECT_EQ(window_->Oldest().holder->member_id, "a");
}

TEST_F(SharePartitionTest, LocksExpireUnlessRenewed) {
  Take("a", 0, 1);
  now_ = now_ + Millis(900);
  Ack("a", {{1, 1, kRenew}});
  window_->ExpireLocks(now_ + Millis(100), limits_);
  EXPECT_EQ(Take("b", 0, 1).ranges, std::vector<ShareBatch>({{0, 0, DeliveryState::kAcquired, 2}}));
}

TEST_F(SharePartitionTest, NearTheLimitRecordsGoOutAloneAndAreThenArchived) {
  std::vector<int64_t> sizes;
  while (window_->start() == 0) {
    sizes.push_back(Take("a", 0, 15).records);
    window_->ReleaseAll("a", limits_);
  }
  EXPECT_EQ(sizes, std::vector<int64_t>({16, 16, 16, 8, 1}));
  EXPECT_EQ(window_->start(), 1);
  EXPECT_TRUE(window_->TakeTroubled()->is_archived);
}

TEST_F(SharePartitionTest, AGapOfAnyWidthLeavesWithoutAnAcknowledgement) {
  Take("a", 0, 0);
  window_->Skip(1, INT64_MAX / 2);
  EXPECT_EQ(window_->run_count(), 2U);
  Ack("a", {{0, 0, kReject}});
  Write();
  EXPECT_EQ(stored_.start, (INT64_MAX / 2) + 1);
}

TEST_F(SharePartitionTest, RecordsThatWerePutBackKeepTheirCount) {
  window_->PutBack(Take("a", 0, 4));
  EXPECT_EQ(Take("b", 0, 4).ranges.at(0).deliveries, 1);
}

// Each run is a tree node, with the allocator's rounding.
TEST_F(SharePartitionTest, MemoryIsBounded) {
  constexpr size_t kBytesPerRun = 96;
  limits_.max_locks = 2000;
  for (int64_t offset = 0; offset < 3000 && window_->NextOffset(limits_); ++offset)
    Take(offset % 2 == 0 ? "a" : "b", offset, offset);
  EXPECT_EQ(window_->run_count(), 2000U);
  EXPECT_LE(window_->run_count() * kBytesPerRun, 256U << 10);
  EXPECT_LE(sizeof(SharePartition) + sizeof(ShareLeader) + sizeof(ShareKey), 1U << 10);
}

TEST_F(SharePartitionTest, UnderRandomFailuresAConfirmedRecordNeverReturnsAndNoneIsSkipped) {
  constexpr int64_t kRecords = 2000;
  limits_.delivery_limit = 10'000;
  SeededRandom random(7);
  std::vector<bool> is_sent(kRecords);
  std::vector<bool> is_confirmed(kRecords);
  while (stored_.start < kRecords) {
    const int64_t next = window_->NextOffset(limits_).value_or(kRecords);
    std::vector<AckRange> acks;
    if (next < kRecords) {
      for (const ShareBatch& range : Take("a", next, next | 7, 5, random.Chance(0.5)).ranges) {
        for (int64_t offset = range.first; offset <= range.last; ++offset) {
          ASSERT_FALSE(is_confirmed.at(offset));
          if (random.Chance(0.8))
            acks.push_back({offset, offset, random.Chance(0.8) ? kAccept : kRelease});
        }
      }
    }
    ASSERT_EQ(Ack("a", acks), KafkaError::kNone);
    const bool succeeds = random.Chance(0.8);
    Write(succeeds || random.Chance(0.5), succeeds);
    for (const AckRange& ack : acks) {
      if (ack.type == kAccept) is_sent[ack.first] = true;
      if (ack.type == kAccept && succeeds) is_confirmed[ack.first] = true;
    }
    if (random.Chance(0.2)) window_->ReleaseAll("a", limits_);
    if (random.Chance(0.05)) window_ = std::make_unique<SharePartition>(stored_);
  }
  EXPECT_EQ(is_sent, std::vector<bool>(kRecords, true));
}

}  // namespace
}  // namespace quorate
