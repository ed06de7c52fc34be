#include "admin/disk_plan.h"

#include <gtest/gtest.h>

#include <set>
#include <vector>

#include "base/random.h"

namespace quorate {
namespace {

DiskLoad Disk(int64_t total, const std::vector<int64_t>& replicas, bool cordoned = false) {
  static int32_t partition = 0;
  DiskLoad disk{"/d", total, 0, cordoned};
  for (const int64_t bytes : replicas) {
    disk.replicas.push_back({"t", partition++, bytes});
    disk.used_bytes += bytes;
  }
  return disk;
}

TEST(DiskPlanTest, DisksOfAnySizeBecomeEquallyFullAndNoReplicaMovesTwice) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    SeededRandom random(seed);
    std::vector<DiskLoad> disks;
    for (int64_t n = random.Between(2, 4); n > 0; --n) {
      const int64_t total = random.Between(10'000, 40'000);
      std::vector<int64_t> replicas(random.Below(static_cast<uint64_t>(total) / 130));
      for (int64_t& bytes : replicas) bytes = random.Between(0, 200);
      disks.push_back(Disk(total, replicas));
    }
    const DiskPlan plan = PlanDisks(disks);
    for (const DiskLoad& disk : plan.then)
      EXPECT_NEAR(disk.fill(), plan.then[0].fill(), 0.05) << seed;
    std::set<int32_t> moved;
    for (const auto& move : plan.moves) EXPECT_TRUE(moved.insert(move.replica.partition).second);
  }
}

TEST(DiskPlanTest, NothingMovesThatOnlyFillsAnotherDisk) {
  EXPECT_TRUE(PlanDisks({Disk(100, {80}), Disk(100, {})}).moves.empty());
  EXPECT_TRUE(PlanDisks({Disk(100, {10, 89}), Disk(100, {80})}).moves.empty());
  EXPECT_TRUE(PlanDisks({Disk(100, {1, 1, 50}), Disk(100, {49})}).moves.empty());
}

TEST(DiskPlanTest, ACordonedDiskIsEmptiedAsFarAsThereIsRoomAndGetsNothing) {
  const DiskPlan plan = PlanDisks({Disk(100, {0, 20, 70}, /*cordoned=*/true), Disk(100, {30})});
  EXPECT_EQ(plan.moves.size(), 2u);
  EXPECT_EQ(plan.stuck, 1);
  EXPECT_TRUE(PlanDisks({Disk(100, {}, /*cordoned=*/true), Disk(100, {30, 30})}).moves.empty());
}

TEST(DiskPlanTest, NoMoveCountsOnRoomThatAnotherOneMakes) {
  const DiskPlan plan = PlanDisks({Disk(1000, {500, 500}), Disk(1000, {1, 1, 1, 97})});
  ASSERT_EQ(plan.moves.size(), 1u);
  EXPECT_EQ(plan.moves[0].to, 1u);

  std::vector<DiskLoad> under_way = {Disk(1000, {500}), Disk(1000, {500, 1, 1, 1, 97})};
  under_way[0].path = under_way[1].replicas[0].comes_from = "/full";
  EXPECT_TRUE(PlanDisks(under_way).moves.empty());
}

}  // namespace
}  // namespace quorate
