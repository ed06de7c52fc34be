#include "broker/replica/partition/partition_reads.h"

#include <gtest/gtest.h>

#include "broker/replica/testing/replica_cluster.h"

namespace quorate::testing {
namespace {

TEST(PartitionReadsTest, AFollowerServesOnlyFetchesForAnyReplica) {
  ReplicaCluster cluster(2);
  FetchPartition fetch;
  fetch.partition = cluster.MakeTopic("t", {1, 2});
  fetch.fetch_offset = Offset(0);
  cluster.Produce(1, fetch.partition, "a");
  cluster.Run(std::chrono::seconds(1));
  FetchSpec spec;
  bool respond_now = false;
  const auto read = [&](int broker) {
    PartitionReads& reads = cluster.partition(broker, fetch.partition)->reads();
    return reads.ReadFor(spec, fetch, {.max_bytes = 1000}, &respond_now);
  };
  EXPECT_EQ(read(1).offsets, 1);
  EXPECT_FALSE(respond_now);
  EXPECT_FALSE(read(2).status.ok());
  EXPECT_TRUE(respond_now);
  spec.any_replica = true;
  EXPECT_EQ(read(2).offsets, 1);
}

}  // namespace
}  // namespace quorate::testing
