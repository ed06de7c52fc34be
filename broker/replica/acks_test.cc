// What an acknowledgement stands for: the topic's settings for flushes and codecs, the minimum of
// replicas, the end of the log that is asked for next.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/event_loop.h"
#include "broker/replica/testing/replica_cluster.h"
#include "proto/kafka/status_to_error.h"
#include "storage/records/record_batch_builder.h"

namespace quorate::testing {
namespace {

using kafka::ErrorFor;
using kafka::KafkaError;
using std::chrono::milliseconds;

class AcksTest : public ::testing::Test {
 protected:
  WallMillis Now() { return cluster_.loop().clock().WallNow(); }
  std::optional<ListOffsetsOutcome> EndOf(const TopicPartition& id, int64_t timestamp = -1) {
    auto answer = std::make_shared<std::optional<ListOffsetsOutcome>>();
    ListOffsetsQuery query;
    query.partition = id;
    query.timestamp = timestamp;
    cluster_.replicas(1).ListOffsets(
        {query}, [answer](std::vector<ListOffsetsOutcome> outcomes) { *answer = outcomes.at(0); });
    last_end_ = answer;
    return *answer;
  }
  AppendOutcome Append(const TopicPartition& id, std::string batch) {
    std::optional<AppendOutcome> outcome;
    AppendRequest request;
    request.partition = id;
    request.batches = SharedBytes::FromString(std::move(batch));
    cluster_.replicas(1).Append(std::move(request), [&](AppendOutcome out) { outcome = out; });
    cluster_.Run();
    EXPECT_TRUE(outcome.has_value());
    return outcome.value_or(AppendOutcome());
  }
  Offset Flushed(int broker, const TopicPartition& id) {
    return cluster_.Positions(broker, id).flushed_end_offset;
  }

  ReplicaCluster cluster_{2};
  std::shared_ptr<std::optional<ListOffsetsOutcome>> last_end_;
};

TEST_F(AcksTest, TheAppendThatReachesFlushMessagesIsAnsweredAfterAFlushOnEachReplica) {
  const TopicPartition id =
      cluster_.MakeTopic("t", {1, 2}, {{"quorate.durability", "os"}, {"flush.messages", "3"}});
  cluster_.Run();
  for (const int acks : {1, -1}) {
    const Offset begin = cluster_.Positions(1, id).end_offset;
    cluster_.broker(1).pool->hold = true;
    const auto first = cluster_.Produce(1, id, "a", acks);
    const auto second = cluster_.Produce(1, id, "b", acks);
    cluster_.Run();
    EXPECT_TRUE(first->outcome.has_value() && second->outcome.has_value()) << acks;
    const auto third = cluster_.Produce(1, id, "c", acks);
    cluster_.Run();
    EXPECT_FALSE(third->outcome.has_value()) << acks;
    cluster_.broker(1).pool->Release();
    cluster_.Run();
    ASSERT_TRUE(third->outcome.has_value()) << acks;
    EXPECT_EQ(Flushed(1, id), begin + 3);
    EXPECT_EQ(Flushed(2, id), begin + 3);
  }
}

// What comes while a flush is under way, and is short of the next one, does not wait for that.
TEST_F(AcksTest, AnAppendDuringAFlushIsAnsweredWhenTheFlushEnds) {
  const TopicPartition id =
      cluster_.MakeTopic("t", {1, 2}, {{"quorate.durability", "os"}, {"flush.messages", "3"}});
  cluster_.Run();
  cluster_.broker(1).pool->hold = true;
  std::vector<std::shared_ptr<ReplicaCluster::Produced>> produced;
  for (int i = 0; i < 4; ++i) {
    produced.push_back(cluster_.Produce(1, id, "a", 1));
    cluster_.Run();
  }
  EXPECT_FALSE(produced[3]->outcome.has_value());
  cluster_.broker(1).pool->Release();
  cluster_.Run();
  EXPECT_TRUE(produced[2]->outcome.has_value());
  EXPECT_TRUE(produced[3]->outcome.has_value());
}

TEST_F(AcksTest, AFollowerFetchesWhileItFlushesIfItsLeaderKnowsOfThat) {
  for (const bool takes_durable_offset : {false, true}) {
    cluster_.broker(1).takes_durable_offset = takes_durable_offset;
    const TopicPartition id = cluster_.MakeTopic(takes_durable_offset ? "new" : "old", {1, 2});
    cluster_.Run();
    cluster_.broker(2).pool->hold = true;
    const auto first = cluster_.Produce(1, id, "a");
    cluster_.Run();
    const auto second = cluster_.Produce(1, id, "b");
    cluster_.Run(milliseconds(8));
    EXPECT_EQ(cluster_.Positions(2, id).end_offset, Offset(takes_durable_offset ? 2 : 1));
    EXPECT_FALSE(first->outcome.has_value());
    cluster_.broker(2).pool->Release();
    cluster_.Run(milliseconds(1));
    EXPECT_TRUE(second->outcome.has_value());
  }
}

TEST_F(AcksTest, AFlushIsAcknowledgedSoonEvenIfTheLeaderReadsOneFetchAtATime) {
  const TopicPartition id = cluster_.MakeTopic("t", {1, 2});
  cluster_.Run();
  cluster_.broker(1).reads_ahead = false;
  cluster_.broker(2).pool->hold = true;
  const auto produced = cluster_.Produce(1, id, "a");
  cluster_.Run(milliseconds(5));
  EXPECT_FALSE(produced->outcome.has_value());
  cluster_.broker(2).pool->Release();
  cluster_.Run(milliseconds(10));
  EXPECT_TRUE(produced->outcome.has_value());
}

TEST_F(AcksTest, AFollowerStopsFetchingFarAheadOfItsDisk) {
  const TopicPartition id = cluster_.MakeTopic("t", {1, 2});
  cluster_.Run();
  cluster_.broker(2).pool->hold = true;
  for (int i = 0; i < 40; ++i) cluster_.Produce(1, id, std::string(1'000'000, 'x'));
  cluster_.Run(milliseconds(200));
  EXPECT_EQ(cluster_.Positions(2, id).end_offset, Offset(34));
}

TEST_F(AcksTest, NoRecordStaysUnflushedForLongerThanFlushMs) {
  const TopicPartition id =
      cluster_.MakeTopic("t", {1, 2}, {{"quorate.durability", "os"}, {"flush.ms", "500"}});
  cluster_.Run();
  const auto produced = cluster_.Produce(1, id, "a");
  cluster_.Run();
  EXPECT_TRUE(produced->outcome.has_value());
  EXPECT_EQ(Flushed(1, id), Offset(0));
  cluster_.Run(milliseconds(500));
  EXPECT_EQ(Flushed(1, id), Offset(1));
  EXPECT_EQ(Flushed(2, id), Offset(1));
}

TEST_F(AcksTest, TheEndAskedForNextHasWhatOneReplicaAcknowledged) {
  const TopicPartition id = cluster_.MakeTopic("t", {1, 2});
  cluster_.Run();
  cluster_.broker(2).pool->hold = true;  // it holds nothing before its flush
  const auto produced = cluster_.Produce(1, id, "a", 1);
  cluster_.loop().Advance(milliseconds(1));
  ASSERT_TRUE(produced->outcome.has_value());
  EXPECT_FALSE(EndOf(id).has_value());
  cluster_.broker(2).pool->Release();
  cluster_.Run();
  ASSERT_TRUE(last_end_->has_value());
  EXPECT_EQ((*last_end_)->offset, Offset(1));
}

TEST_F(AcksTest, TheEndIsNeverAboveTheHighWatermarkAndComesAfter200MsAtMost) {
  const TopicPartition id = cluster_.MakeTopic("t", {1, 2});
  cluster_.Run();
  cluster_.broker(2).pool->hold = true;
  cluster_.Produce(1, id, "a", 1);
  cluster_.loop().Advance(milliseconds(1));
  EXPECT_FALSE(EndOf(id).has_value());
  cluster_.loop().Advance(milliseconds(150));
  EXPECT_FALSE(last_end_->has_value());
  cluster_.loop().Advance(milliseconds(51));
  ASSERT_TRUE(last_end_->has_value());
  EXPECT_EQ((*last_end_)->offset, Offset(0));
}

TEST_F(AcksTest, AMinimumAboveTheNumberOfReplicasMeansAllOfThem) {
  const TopicPartition id = cluster_.MakeTopic("t", {1}, {{"min.insync.replicas", "2"}});
  cluster_.Run();
  const auto produced = cluster_.Produce(1, id, "a");
  cluster_.Run();
  ASSERT_TRUE(produced->outcome.has_value());
  EXPECT_TRUE(produced->outcome->status.ok()) << produced->outcome->status;
}

// The last segment goes once the state of its producers is flushed: with nothing written any more,
// nobody else asks for that.
TEST_F(AcksTest, WhatIsOldGoesFromAnIdleLogOfAnIdempotentProducer) {
  const TopicPartition id = cluster_.MakeTopic("t", {1, 2}, {{"retention.ms", "1000"}});
  BatchOptions options;
  options.producer_id = ProducerId(7);
  options.producer_epoch = ProducerEpoch(0);
  options.base_sequence = 0;
  RecordBatchBuilder builder(options);
  builder.Add(Now(), "k", "v");
  ASSERT_TRUE(Append(id, builder.Build()).status.ok());
  cluster_.Run(milliseconds(2000));
  for (int looks = 0; looks < 2; ++looks) {
    cluster_.partition(1, id)->maintenance().RunRetention();
    cluster_.Run();
  }
  EXPECT_EQ(cluster_.Positions(1, id).log_start_offset, Offset(1));
}

// kafkajs 2.2.4 and older Sarama send such batches.
TEST_F(AcksTest, TheNewestRecordsTimeIsStoredWhateverTheProducersHeaderSays) {
  const TopicPartition id = cluster_.MakeTopic("t", {1, 2});
  RecordBatchBuilder builder;
  const WallMillis old = Now() - INT64_C(30) * 86400000;
  builder.Add(old, "k", "a");
  builder.Add(Now(), "k", "b");
  std::string batch = builder.Build();
  StampTime(batch.data(), std::string_view(batch).substr(kBatchHeaderBytes),
            TimestampType::kLogAppendTime, old);
  ASSERT_TRUE(Append(id, batch).status.ok());
  for (const int broker : {1, 2}) {
    const auto read = cluster_.replicas(broker).Read(id, Offset(0), Offset(2), 1 << 20);
    const std::string stored = *read->ToBytes();
    const RecordBatchView view = *RecordBatchView::Parse(stored);
    EXPECT_GT(view.max_timestamp(), old) << broker;
    EXPECT_EQ(view.timestamp_type(), TimestampType::kCreateTime) << broker;
    EXPECT_TRUE(view.VerifyCrc()) << broker;
  }
  EndOf(id, old + 1);
  cluster_.Run();
  EXPECT_EQ((*last_end_)->offset, Offset(1));
}

TEST_F(AcksTest, ABatchThatNobodyCanReadIsRefusedAndWhatFollowsIsRead) {
  const TopicPartition id = cluster_.MakeTopic("t", {1, 2});
  std::string batch =
      OneRecordBatch("three records, compressed, in a batch that says it is not", Now());
  for (size_t i = kBatchHeaderBytes; i < batch.size(); ++i) batch[i] = static_cast<char>(i * 37);
  StampPayload(batch.data(), std::string_view(batch).substr(kBatchHeaderBytes),
               CompressionCodec::kNone);
  EXPECT_EQ(ErrorFor(Append(id, batch).status), KafkaError::kInvalidRecord);
  EXPECT_TRUE(Append(id, OneRecordBatch("after", Now())).status.ok());
  EXPECT_THAT(cluster_.Values(1, id), ::testing::ElementsAre("after"));
}

TEST_F(AcksTest, ATopicsCodecIsThatOfItsBatchesAndTheirOrderStays) {
  const TopicPartition id = cluster_.MakeTopic("t", {1, 2}, {{"compression.type", "zstd"}});
  cluster_.Run();
  std::vector<std::shared_ptr<ReplicaCluster::Produced>> produced;
  for (const char* value : {"a", "b", "c"}) produced.push_back(cluster_.Produce(1, id, value));
  cluster_.Run();
  for (const auto& one : produced) ASSERT_TRUE(one->outcome.has_value());
  EXPECT_THAT(cluster_.Values(2, id), ::testing::ElementsAre("a", "b", "c"));
  const auto read = cluster_.replicas(2).Read(id, Offset(0), Offset(1), 1);
  const std::string stored = *read->ToBytes();
  EXPECT_EQ(RecordBatchView::Parse(stored)->codec(), CompressionCodec::kZstd);
}

TEST_F(AcksTest, AnEpochOlderThanAllKnownEndsWhereTheFirstKnownOneBegins) {
  const TopicPartition id = cluster_.MakeTopic("t", {1, 2});
  cluster_.Commit({IsrRecord(id.topic_id, 0, {1, 2}, 1)});  // epoch 1, on an empty log
  cluster_.Run();
  const auto ask = [&](int epoch) {
    return cluster_.replicas(1).EndOffsetsFor({{id, kNoLeaderEpoch, LeaderEpoch(epoch)}}).at(0).end;
  };
  EXPECT_EQ(ask(0), (EpochEndOffset{LeaderEpoch(0), Offset(0)}));
  EXPECT_EQ(ask(1), (EpochEndOffset{LeaderEpoch(1), Offset(0)}));
  EXPECT_EQ(ask(2), EpochEndOffset());
  EXPECT_EQ(ask(-1), EpochEndOffset());
}

TEST_F(AcksTest, ALeaderThatIsLostIsInDoubtUntilItAnswersOrTimePasses) {
  cluster_.MakeTopic("t", {2, 1});
  cluster_.Run(milliseconds(1000));
  EXPECT_TRUE(cluster_.replicas(1).LeadersInDoubt().empty());
  cluster_.Crash(2);
  cluster_.Run(milliseconds(10));
  EXPECT_EQ(cluster_.replicas(1).LeadersInDoubt().count(NodeId(2)), 1u);
  cluster_.Run(milliseconds(300));
  EXPECT_TRUE(cluster_.replicas(1).LeadersInDoubt().empty());
}

TEST_F(AcksTest, ToolsLearnTheEndOfEachReplicasLog) {
  const TopicPartition id = cluster_.MakeTopic("t", {1, 2});
  cluster_.Run();
  cluster_.Produce(1, id, "a", -1);
  cluster_.Run();
  for (const bool tool : {false, true}) {
    ListOffsetsQuery query;
    query.partition = id;
    query.any_replica = query.for_replica = tool;
    std::optional<ListOffsetsOutcome> told;
    cluster_.replicas(2).ListOffsets(
        {query}, [&told](std::vector<ListOffsetsOutcome> outcomes) { told = outcomes.at(0); });
    cluster_.Run();
    ASSERT_TRUE(told.has_value());
    EXPECT_EQ(ErrorFor(told->status), tool ? KafkaError::kNone : KafkaError::kNotLeaderOrFollower);
    if (tool) {
      EXPECT_EQ(told->offset, Offset(1));
    }
  }
}

}  // namespace
}  // namespace quorate::testing
