// Topics that were deleted and come back.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/replica/testing/replica_cluster.h"
#include "metadata/kinds.h"
#include "metadata/testing/records.h"

namespace quorate::testing {
namespace {

using ::testing::ElementsAre;

// As the controller writes it: the same id, a newer leader epoch.
std::string RestoredPartition(const TopicPartition& id, const PartitionState& before) {
  pb::MetadataRecord record;
  QCHECK(record.ParseFromString(PartitionRecord(id.topic_id, 0, {1, 2, 3})));
  record.mutable_partition()->set_leader_epoch(before.leader_epoch.value() + 1);
  record.mutable_partition()->set_partition_epoch(before.partition_epoch.value() + 1);
  return record.SerializeAsString();
}

TEST(ReplicationTest, ADeletedTopicComesBackWithAllThatWasAcknowledged) {
  ReplicaCluster cluster(3);
  cluster.Commit({FeatureRecord(std::string(kMetadataLevelFeature), MetadataLevel())});
  const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
  cluster.Produce(1, id, "a");
  cluster.Produce(1, id, "b");
  cluster.Run();
  const PartitionState before = *cluster.image().FindPartition(id);
  cluster.Crash(3);  // it hears of all that at once, later
  cluster.Commit({RemoveTopicRecord(id.topic_id), DeletedTopicRecord("t", id.topic_id)});
  cluster.Run();
  const TopicPartition other = cluster.MakeTopic("t", {1, 2, 3});
  cluster.Produce(1, other, "new");
  cluster.Run();
  EXPECT_THAT(cluster.Values(1, other), ElementsAre("new"));
  cluster.Commit({RemoveTopicRecord(other.topic_id)});
  cluster.Commit({TopicRecord("t", id.topic_id), RestoredPartition(id, before),
                  DeletedTopicRecord("t", id.topic_id, /*gone=*/true)});
  cluster.Run();
  cluster.Restart(3);
  cluster.Run(std::chrono::seconds(2));
  cluster.Produce(1, id, "c");
  cluster.Run(std::chrono::seconds(2));
  for (int broker : {1, 2, 3}) {
    EXPECT_THAT(cluster.Values(broker, id), ElementsAre("a", "b", "c")) << broker;
  }
}

// The topic is back before its log has left.
TEST(ReplicationTest, ATopicThatComesBackAtOnceKeepsItsLog) {
  ReplicaCluster cluster(3);
  cluster.Commit({FeatureRecord(std::string(kMetadataLevelFeature), MetadataLevel())});
  const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
  cluster.Produce(1, id, "a");
  cluster.Run();
  const PartitionState before = *cluster.image().FindPartition(id);
  for (int broker : {1, 2, 3}) cluster.broker(broker).pool->hold = true;
  cluster.Commit({RemoveTopicRecord(id.topic_id), DeletedTopicRecord("t", id.topic_id)});
  cluster.Commit({TopicRecord("t", id.topic_id), RestoredPartition(id, before),
                  DeletedTopicRecord("t", id.topic_id, /*gone=*/true)});
  for (int broker : {1, 2, 3}) cluster.broker(broker).pool->Release();
  cluster.Run(std::chrono::seconds(2));
  for (int broker : {1, 2, 3}) EXPECT_THAT(cluster.Values(broker, id), ElementsAre("a")) << broker;
}

// It made way for an older one, and is back before its log has left.
TEST(ReplicationTest, ATopicThatComesBackUnderAnotherNameKeepsItsLog) {
  ReplicaCluster cluster(3);
  cluster.Commit({FeatureRecord(std::string(kMetadataLevelFeature), MetadataLevel())});
  const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
  cluster.Produce(1, id, "a");
  cluster.Run();
  const PartitionState before = *cluster.image().FindPartition(id);
  for (int broker : {1, 2, 3}) cluster.broker(broker).pool->hold = true;
  cluster.Commit({RemoveTopicRecord(id.topic_id), DeletedTopicRecord("t-meanwhile", id.topic_id)});
  const TopicPartition other = cluster.MakeTopic("t", {1, 2, 3});
  cluster.Commit({TopicRecord("t-meanwhile", id.topic_id), RestoredPartition(id, before),
                  DeletedTopicRecord("t-meanwhile", id.topic_id, /*gone=*/true)});
  for (int broker : {1, 2, 3}) cluster.broker(broker).pool->Release();
  cluster.Run(std::chrono::seconds(2));
  cluster.Produce(1, other, "b");
  cluster.Run(std::chrono::seconds(2));
  for (int broker : {1, 2, 3}) {
    EXPECT_THAT(cluster.Values(broker, id), ElementsAre("a")) << broker;
    EXPECT_THAT(cluster.Values(broker, other), ElementsAre("b")) << broker;
  }
}

TEST(ReplicationTest, LogsFollowATopicThatWasRenamedWhileTheirBrokersWereDown) {
  for (const bool has_checkpoints : {false, true}) {
    ReplicaCluster cluster(3);
    cluster.Commit({FeatureRecord(std::string(kMetadataLevelFeature), MetadataLevel())});
    const TopicPartition id = cluster.MakeTopic("t", {1, 2, 3});
    cluster.Produce(1, id, "a");
    cluster.Run(std::chrono::seconds(has_checkpoints ? 100 : 1));
    const PartitionState before = *cluster.image().FindPartition(id);
    for (const int broker : {1, 2, 3}) cluster.Crash(broker);
    cluster.Commit({RemoveTopicRecord(id.topic_id)});
    const TopicPartition other = cluster.MakeTopic("t", {1, 2, 3});
    cluster.Commit({TopicRecord("t-meanwhile", id.topic_id), RestoredPartition(id, before)});
    for (const int broker : {1, 2, 3}) cluster.Restart(broker);
    cluster.Run(std::chrono::seconds(2));
    for (const int broker : {1, 2, 3}) {
      EXPECT_THAT(cluster.Values(broker, id), ElementsAre("a")) << broker << has_checkpoints;
      EXPECT_THAT(cluster.Values(broker, other), ElementsAre()) << broker << has_checkpoints;
    }
  }
}

}  // namespace
}  // namespace quorate::testing
