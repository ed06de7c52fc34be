#include "controller/producer_ids.h"

#include <cstdlib>

#include "gtest/gtest.h"

namespace quorate {
namespace {

constexpr WallMillis kNow = 1'800'000'000'000;

TEST(ProducerIdsTest, RestoredMetadataAllocatesBeyondWhatItHasForgotten) {
  SeededRandom random(1);
  const ProducerId backup(5000);
  const ProducerId forgotten = FirstFreeProducerId(backup, kNow, &random);
  EXPECT_GE(FirstFreeProducerId(backup, kNow + 1, &random), forgotten + 1000);
}

TEST(ProducerIdsTest, BlocksOfOneMomentFollowEachOther) {
  SeededRandom random(1);
  const ProducerId next = FirstFreeProducerId(ProducerId(0), kNow, &random) + 1000;
  EXPECT_EQ(FirstFreeProducerId(next, kNow, &random), next);
}

TEST(ProducerIdsTest, BlocksDifferAlsoIfTheClockIsBehind) {
  SeededRandom random(1);
  const ProducerId backup = FirstFreeProducerId(ProducerId(0), kNow, &random);
  const ProducerId forgotten = FirstFreeProducerId(backup, 0, &random);
  const ProducerId again = FirstFreeProducerId(backup, 0, &random);
  EXPECT_GE(again, backup);
  EXPECT_GE(std::abs(again.value() - forgotten.value()), 1000);
}

}  // namespace
}  // namespace quorate
