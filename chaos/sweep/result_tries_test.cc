#include "chaos/sweep/result_tries.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>

namespace quorate::chaos {
namespace {

using kafka::ApiKey;

std::vector<Moment> TwoRounds() {
  std::vector<Moment> moments = {{{"join-group"}, ApiKey::kJoinGroup, "", true, 0}};
  for (const int round : {1, 2}) {
    const std::string key = std::to_string(round);
    moments.push_back({{"read orders:" + key}, ApiKey::kFetch, "", true, round, 0});
    moments.push_back({{"write invoices:" + key}, ApiKey::kProduce, "", true, round, 70'000});
    moments.push_back({{"commit orders:" + key}, ApiKey::kOffsetCommit, "", true, round, 80'000});
  }
  return moments;
}

std::set<std::string> TriesOf(std::vector<Moment> moments) {
  AddResultTries(&moments);
  AddPoisonTries(&moments);
  std::set<std::string> tries;
  for (const Moment& moment : moments) {
    EXPECT_TRUE(std::ranges::is_sorted(moment.mishaps())) << "the report's columns need that";
    for (const Mishap mishap : moment.mishaps())
      EXPECT_TRUE(tries.insert(Aim{moment.name(), mishap}.ToString()).second);
  }
  return tries;
}

TEST(ResultTriesTest, EachFailureIsPlannedAndTheSlowOnesOnlyOnce) {
  const std::set<std::string> tries = TriesOf(TwoRounds());
  EXPECT_THAT(
      tries, testing::IsSupersetOf({"commit orders:2, kill-before", "write invoices:2, reject",
                                    "write invoices:1, delay-kill", "write invoices:1, zombie",
                                    "commit orders (backlog 1), kill", "input tombstone, poison"}));
  EXPECT_FALSE(tries.contains("write invoices:2, delay-kill"));
}

TEST(ResultTriesTest, AnApplicationWithoutAGroupHasNoZombie) {
  std::vector<Moment> moments = TwoRounds();
  moments.erase(moments.begin());
  EXPECT_THAT(TriesOf(moments), testing::Each(testing::Not(testing::HasSubstr("zombie"))));
}

TEST(ResultTriesTest, KillsAreSpreadOverTheProcessingTime) {
  std::vector<Moment> moments = TwoRounds();
  AddResultTries(&moments);
  EXPECT_EQ(moments[1].delay, Millis(30));
  EXPECT_EQ(moments[4].delay, Millis(40));
}

TEST(ResultTriesTest, TheConsumerProtocolRebalancesByASecondInstance) {
  std::vector<Moment> moments = TwoRounds();
  moments[0].api = ApiKey::kConsumerGroupHeartbeat;
  const std::set<std::string> tries = TriesOf(moments);
  EXPECT_EQ(tries.size(), TriesOf(TwoRounds()).size());
  EXPECT_TRUE(tries.contains("read orders (backlog 1), scale-out"));
  for (const std::string& one : tries) EXPECT_FALSE(one.ends_with("rebalance")) << one;
}

}  // namespace
}  // namespace quorate::chaos
