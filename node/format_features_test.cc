#include "node/format_features.h"

#include "gtest/gtest.h"

namespace quorate {
namespace {

std::string Refusal(const FormatFeatures& asked, bool fixed_voters = false) {
  ServerConfig config;
  if (fixed_voters) config.voters.push_back({NodeId(1), {"c", 1}});
  return std::string(CheckFeatures(asked, config).message());
}

TEST(FormatFeaturesTest, WhatANewClusterHasIsAccepted) {
  EXPECT_EQ(Refusal({}), "");
  EXPECT_EQ(Refusal({{"metadata.version=30", "kraft.version=1", "transaction.version=2"}, "4.3"}),
            "");
  EXPECT_EQ(Refusal({{"share.version = 0"}, "4.3-IV0"}), "");
  EXPECT_EQ(Refusal({{"share.version=1", "streams.version=0"}, ""}), "");
  EXPECT_EQ(Refusal({{"kraft.version=0"}, ""}, true), "");
}

TEST(FormatFeaturesTest, TheRestIsRefusedByName) {
  const std::pair<FormatFeatures, const char*> cases[] = {
      {{{"kraft.version=1", "share.version=2"}, ""}, "share.version=2 cannot be had"},
      {{{"transaction.version=1"}, ""}, "always has transaction.version=2"},
      {{{"metadata.version=29"}, ""}, "always has metadata.version=33"},
      {{{"kraft.version=0"}, ""}, "always has kraft.version=1"},
      {{{"nonsense=1"}, ""}, "there are eligible.leader.replicas.version, "},
      {{{"kraft.version"}, ""}, "NAME=LEVEL"},
      {{{"kraft.version=1", "kraft.version=1"}, ""}, "twice"},
      {{{}, "3.9"}, "3.9 cannot be had"}};
  for (const auto& [asked, part] : cases) {
    EXPECT_NE(Refusal(asked).find(part), std::string::npos) << Refusal(asked);
  }
}

TEST(FormatFeaturesTest, ThePreviousReleaseIsAcceptedWithAWarning) {
  std::vector<std::string> warnings;
  EXPECT_TRUE(CheckFeatures({{"metadata.version=33"}, "4.4"}, ServerConfig(), &warnings).ok());
  EXPECT_TRUE(warnings.empty());
  EXPECT_TRUE(CheckFeatures({{"metadata.version=30"}, "4.3"}, ServerConfig(), &warnings).ok());
  EXPECT_EQ(warnings.size(), 2U);
}

TEST(FormatFeaturesTest, GroupVersionZeroIsAcceptedWithAWarning) {
  std::vector<std::string> warnings;
  EXPECT_TRUE(CheckFeatures({{"group.version=1"}, ""}, ServerConfig(), &warnings).ok());
  EXPECT_TRUE(warnings.empty());
  EXPECT_TRUE(CheckFeatures({{"group.version=0"}, ""}, ServerConfig(), &warnings).ok());
  EXPECT_EQ(warnings.size(), 1U);
}

}  // namespace
}  // namespace quorate
