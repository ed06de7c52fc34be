#include "backup/partition_copy.h"

#include <gtest/gtest.h>

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "backup/testing/sample_backup.h"
#include "proto/kafka/messages/fetch.h"

namespace quorate {
namespace {

class PartitionCopyTest : public SampleBackupTest, public BrokerChannel {
 protected:
  void SetUp() override { ASSERT_TRUE(writer_->Begin(SampleSource({}, 0).manifest, {}).ok()); }

  // Queues the next response.
  kafka::FetchResponse::PartitionData& Respond(const std::vector<int64_t>& offsets) {
    auto& partition = responses_.emplace_back().responses.emplace_back().partitions.emplace_back();
    partition.high_watermark = 100;
    partition.gaps_to = partition.purged_to = partition.compacted_to = 0;
    partition.records = kafka::Records(BatchesAt(offsets, cut_.leader_epoch()));
    return partition;
  }
  absl::Status CopyTo(int64_t end, int64_t open_records = 0) {
    cut_.set_high_watermark(end);
    cut_.set_last_stable(end - open_records);
    cut_.set_last_epoch(cut_.leader_epoch());
    return CopyPartition(*this, cut_, live_, writer_.get(), writer_->partition(0));
  }
  std::string Chunks() {
    std::string text;
    for (const auto& one : writer_->partition(0)->chunks())
      text += absl::StrFormat("[%d,%d)@%d", one.first_offset(), one.end_offset(), one.last_epoch());
    return text;
  }

  absl::Status Run(const Exchange& exchange) override {
    if (responses_.empty()) return absl::UnavailableError("an unexpected fetch");
    kafka::Writer out;
    responses_.front().Encode(out, exchange.version);
    kafka::Reader in(SharedBytes::FromString(out.ToString()));
    responses_.pop_front();
    return exchange.decode(in);
  }
  void Sleep(Micros time) override { loop_.Advance(time); }
  int timeout_ms() const override { return 1000; }
  const Clock& clock() const override { return loop_.clock(); }

  pb::PartitionCut cut_;
  Incarnations live_ = {{0, "first"}};
  std::deque<kafka::FetchResponse> responses_;
  std::unique_ptr<BackupWriter> writer_ = NewWriter();
};

TEST_F(PartitionCopyTest, StopsAtTheCutAndFetchesNothingTwice) {
  Respond({0, 1, 2, 3});
  EXPECT_TRUE(CopyTo(2).ok());
  EXPECT_TRUE(CopyTo(2).ok());
  EXPECT_EQ(Chunks(), "[0,2)@0");
}

TEST_F(PartitionCopyTest, ANewProcessMustStillHaveTheLastBatch) {
  Respond({0, 1});
  ASSERT_TRUE(CopyTo(2).ok());
  ASSERT_TRUE(writer_->Flush().ok());
  const int64_t bytes = writer_->new_bytes();
  live_[0] = "restarted";
  Respond({1});
  EXPECT_TRUE(CopyTo(2).ok());
  EXPECT_EQ(writer_->new_bytes(), bytes);

  live_[0] = "rolled back";
  RecordBatchBuilder other({.base_offset = Offset(1), .leader_epoch = LeaderEpoch(0)});
  other.Add(1000, "key", "other");
  Respond({}).records = kafka::Records(SharedBytes::FromString(other.Build()));
  Respond({0, 1});
  EXPECT_TRUE(CopyTo(2).ok());
  EXPECT_EQ(writer_->new_bytes(), 2 * bytes);
}

TEST_F(PartitionCopyTest, CompactionOfATransactionThatWasOpenAtTheCutNeedsANewCut) {
  Respond({2, 3}).gaps_to = 3;
  EXPECT_TRUE(absl::IsAborted(CopyTo(4, /*open_records=*/2)));
  Respond({2, 3}).gaps_to = 3;
  EXPECT_TRUE(CopyTo(4, /*open_records=*/1).ok());
}

TEST_F(PartitionCopyTest, AGapThatCompactionDoesNotExplainIsAnError) {
  Respond({0, 2});
  EXPECT_TRUE(absl::IsDataLoss(CopyTo(3)));
  EXPECT_EQ(Chunks(), "");
}

TEST_F(PartitionCopyTest, ACorruptBatchIsAnErrorAndIsNotStored) {
  std::string bytes(BatchesAt({0, 1}).view());
  bytes.back() ^= 1;
  Respond({}).records = kafka::Records(SharedBytes::FromString(bytes));
  EXPECT_TRUE(absl::IsDataLoss(CopyTo(2)));
  EXPECT_EQ(Chunks(), "");
}

TEST_F(PartitionCopyTest, RemembersThatItHoldsRecordsWhichCompactionHasRemoved) {
  Respond({0, 1});
  ASSERT_TRUE(CopyTo(2).ok());
  EXPECT_FALSE(MayHoldDeletedRecords(*writer_->partition(0)));
  cut_.set_gaps_to(2);
  ASSERT_TRUE(CopyTo(2).ok());
  EXPECT_TRUE(MayHoldDeletedRecords(*writer_->partition(0)));
  ASSERT_TRUE(writer_->Flush().ok());
  RestartCopy(writer_->partition(0), 0);
  auto& fetched = Respond({1});
  fetched.gaps_to = fetched.compacted_to = 2;
  for (int i = 0; i < 2; ++i) ASSERT_TRUE(CopyTo(2).ok());
  EXPECT_FALSE(MayHoldDeletedRecords(*writer_->partition(0)));
}

TEST_F(PartitionCopyTest, AThrottledResponseIsNotTheEnd) {
  Respond({});
  responses_.back().throttle_time_ms = 100;
  Respond({0});
  EXPECT_TRUE(CopyTo(1).ok());
  EXPECT_EQ(Chunks(), "[0,1)@0");
}

TEST_F(PartitionCopyTest, ChunksThatAnUncleanElectionLostAreReplaced) {
  Respond({0});
  Respond({1, 2});
  ASSERT_TRUE(CopyTo(3).ok());
  cut_.set_leader_epoch(1);
  auto& diverging = Respond({}).diverging_epoch;
  diverging.epoch = 0;
  diverging.end_offset = 1;
  Respond({1, 2});
  EXPECT_TRUE(CopyTo(3).ok());
  EXPECT_EQ(Chunks(), "[0,1)@0[1,3)@1");
}

}  // namespace
}  // namespace quorate
