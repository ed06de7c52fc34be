#include "broker/coordinator/replica_topic_log.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>

#include "broker/replica/testing/replica_cluster.h"
#include "storage/records/record_batch_builder.h"

namespace quorate {
namespace {

using quorate::testing::ReplicaCluster;

constexpr PartitionIndex kPartition{0};

class ReplicaTopicLogTest : public ::testing::Test {
 protected:
  ReplicaTopicLogTest() { cluster_.Run(); }
  void Write(std::string batch, Offset coordinator_asked_at) {
    AppendRequest request;
    request.partition = partition_;
    request.batches = SharedBytes::FromString(std::move(batch));
    request.origin = AppendOrigin::kCoordinator;
    request.coordinator_asked_at = coordinator_asked_at;
    std::optional<absl::Status> status;
    cluster_.replicas(1).Append(std::move(request),
                                [&](const AppendOutcome& outcome) { status = outcome.status; });
    cluster_.Run();
    ASSERT_TRUE(status.has_value() && status->ok());
  }
  std::vector<CoordinatorBatch> ReadAll() {
    std::optional<absl::StatusOr<TopicLog::Chunk>> chunk;
    log_.Read(kPartition, Offset(0), log_.Find(kPartition)->end, 1 << 20,
              [&](absl::StatusOr<TopicLog::Chunk> read) { chunk = std::move(read); });
    cluster_.Run();
    if (!chunk.has_value() || !chunk->ok()) return {};
    EXPECT_EQ((*chunk)->next, log_.Find(kPartition)->end);
    return (*chunk)->batches;
  }

  ReplicaCluster cluster_{1};
  const TopicPartition partition_ = cluster_.MakeTopic("t", {1}, {{"min.insync.replicas", "1"}});
  ReplicaTopicLog log_{&cluster_.loop(), cluster_.broker(1).pool.get(), &cluster_.replicas(1), "t"};
};

TEST_F(ReplicaTopicLogTest, WhatIsAppendedIsReadAsOneBatch) {
  const std::vector<LogRecord> records = {{"a", "1"}, {"b", std::nullopt}};
  std::optional<absl::StatusOr<Offset>> base;
  for (int i = 0; i < 2; ++i) {
    log_.Append(kPartition, log_.Find(kPartition)->epoch, {.records = records},
                [&](absl::StatusOr<Offset> appended) { base = std::move(appended); });
    cluster_.Run();
  }
  ASSERT_TRUE(base.has_value() && base->ok());
  EXPECT_EQ(**base, Offset(2));
  CoordinatorBatch first;
  first.end = Offset(2);
  first.records = records;
  CoordinatorBatch second = first;
  second.base = Offset(2);
  second.end = Offset(4);
  EXPECT_EQ(ReadAll(), (std::vector<CoordinatorBatch>{first, second}));
}

TEST_F(ReplicaTopicLogTest, ProducersAndMarkersAreRead) {
  BatchOptions options;
  options.producer_id = ProducerId(7);
  options.producer_epoch = ProducerEpoch(2);
  options.transactional = true;
  RecordBatchBuilder builder(options);
  builder.Add(1, "a", "1");
  Write(builder.Build(), Offset(0));
  Write(BuildEndTransactionMarker(ProducerId(7), ProducerEpoch(2), /*commit=*/false, 0, 1),
        kNoOffset);
  CoordinatorBatch batch;
  batch.end = Offset(1);
  batch.producer_id = ProducerId(7);
  batch.producer_epoch = ProducerEpoch(2);
  batch.transactional = true;
  CoordinatorBatch marker = batch;
  batch.records = {{"a", "1"}};
  marker.base = Offset(1);
  marker.end = Offset(2);
  marker.marker = false;
  EXPECT_EQ(ReadAll(), (std::vector<CoordinatorBatch>{batch, marker}));
}

TEST(CorruptTopicLogTest, ALeaderLoadsOnlyIntactBatchesAndRepairsTheOthers) {
  for (const int64_t byte : {/*offset*/ 5, /*length*/ 9, /*epoch*/ 15, /*record*/ 65}) {
    ReplicaCluster cluster(3);
    const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
    ReplicaTopicLog log(&cluster.loop(), cluster.broker(1).pool.get(), &cluster.replicas(1), "t");
    cluster.Run();
    for (int i = 0; i < 3; ++i) cluster.Produce(1, id, "v");
    cluster.Run(TrustedBatches::kTrust + Millis(100));
    const int64_t second = std::ssize(testing::OneRecordBatch("v", 0));
    cluster.broker(1).files.CorruptByte("/data/t-0/00000000000000000000.log", second + byte, '!');
    std::vector<Offset> ends;
    for (int i = 0; i < 2; ++i) {
      log.Read(kPartition, Offset(i), Offset(3), 1 << 20,
               [&](const absl::StatusOr<TopicLog::Chunk>& read) {
                 ends.push_back(read.ok() ? read->next : kNoOffset);
               });
      cluster.Run();
    }
    EXPECT_EQ(ends, (std::vector{Offset(1), Offset(3)})) << byte;
    EXPECT_TRUE(cluster.proposals.empty()) << byte;
  }
}

}  // namespace
}  // namespace quorate
