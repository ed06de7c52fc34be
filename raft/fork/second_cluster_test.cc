#include "raft/fork/second_cluster.h"

#include <gtest/gtest.h>

#include <map>

#include "proto/quorate/raft.pb.h"

namespace quorate {
namespace {

TEST(SecondClusterTest, OnlyALoneVoterThatBeganEmptyYieldsToAnotherLogOfItsCluster) {
  const auto reveals = [](const char* cluster, uint64_t first_batch, int voters, int first_index) {
    pb::BeginTermRequest request;
    request.set_cluster_id(cluster);
    request.set_first_batch(first_batch);
    std::map<NodeId, Uuid> disks;
    for (int id = 1; id <= voters; ++id) disks[NodeId(id)] = Uuid({1});
    raft::Lineage lineage;
    lineage.Append({Term(1), LogIndex(first_index), 7});
    return RevealsSecondCluster(request.SerializeAsString(), {"ours", 7}, raft::VoterSet(disks),
                                lineage);
  };
  EXPECT_TRUE(reveals("ours", 8, 1, 0));
  EXPECT_FALSE(reveals("theirs", 8, 1, 0));
  EXPECT_FALSE(reveals("ours", 7, 1, 0));
  EXPECT_FALSE(reveals("ours", 0, 1, 0));
  EXPECT_FALSE(reveals("ours", 8, 3, 0));
  EXPECT_FALSE(reveals("ours", 8, 1, 1));  // restored or rescued
}

}  // namespace
}  // namespace quorate
