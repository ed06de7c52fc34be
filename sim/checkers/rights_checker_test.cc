#include "sim/checkers/rights_checker.h"

#include <gtest/gtest.h>

namespace quorate::sim {
namespace {

Acl ReadOn(const std::string& topic, AclPermission permission = AclPermission::kAllow) {
  return {.name = topic,
          .principal = "User:alice",
          .host = "*",
          .operation = AclOperation::kRead,
          .permission = permission};
}

Wish ToRead(const std::string& topic) {
  return {1, "User:alice", "here", AclOperation::kRead, ResourceType::kTopic, topic};
}

class RightsCheckerTest : public ::testing::Test {
 protected:
  // The violations that come of a wish under `acls`.
  size_t Violations(const std::vector<Acl>& acls, const Wish& wish, bool passed) {
    Verdict verdict;
    RightsChecker checker(verdict);
    checker.OnRules(5, {acls, {}});
    checker.OnDecision(wish, 5, passed);
    return verdict.count();
  }

  Verdict verdict_;
  RightsChecker checker_{verdict_};
};

TEST_F(RightsCheckerTest, WhatNobodyAllowsIsRefused) {
  EXPECT_EQ(Violations({}, ToRead("a"), false), 0u);
  EXPECT_EQ(Violations({}, ToRead("a"), true), 1u);
}

TEST_F(RightsCheckerTest, AnAclCountsForItsNameUserHostAndOperation) {
  Acl acl = ReadOn("a");
  EXPECT_EQ(Violations({acl}, ToRead("a"), true), 0u);
  EXPECT_EQ(Violations({acl}, ToRead("a"), false), 1u);
  EXPECT_EQ(Violations({acl}, ToRead("ab"), true), 1u);
  acl.host = "elsewhere";
  EXPECT_EQ(Violations({acl}, ToRead("a"), true), 1u);
  acl = ReadOn("a");
  acl.principal = "User:bob";
  EXPECT_EQ(Violations({acl}, ToRead("a"), true), 1u);
  acl.principal = "User:*";
  EXPECT_EQ(Violations({acl}, ToRead("a"), true), 0u);
  acl.operation = AclOperation::kWrite;
  EXPECT_EQ(Violations({acl}, ToRead("a"), true), 1u);
  acl.operation = AclOperation::kAll;
  EXPECT_EQ(Violations({acl}, ToRead("a"), true), 0u);
}

TEST_F(RightsCheckerTest, APrefixCountsForAllNamesThatBeginSo) {
  Acl acl = ReadOn("a");
  acl.pattern = PatternType::kPrefixed;
  EXPECT_EQ(Violations({acl}, ToRead("ab"), true), 0u);
  EXPECT_EQ(Violations({acl}, ToRead("ab"), false), 1u);
  EXPECT_EQ(Violations({acl}, ToRead("b"), true), 1u);
  EXPECT_EQ(Violations({ReadOn("*")}, ToRead("b"), true), 0u);
}

TEST_F(RightsCheckerTest, ADenialWins) {
  EXPECT_EQ(Violations({ReadOn("a"), ReadOn("*", AclPermission::kDeny)}, ToRead("a"), true), 1u);
}

TEST_F(RightsCheckerTest, WhoMayReadMaySeeButADenialOfReadingHidesNothing) {
  Wish wish = ToRead("a");
  wish.operation = AclOperation::kDescribe;
  EXPECT_EQ(Violations({ReadOn("a")}, wish, false), 1u);
  Acl all = ReadOn("a");
  all.operation = AclOperation::kAll;
  EXPECT_EQ(Violations({all, ReadOn("a", AclPermission::kDeny)}, wish, false), 1u);
}

TEST_F(RightsCheckerTest, WhatWasDecidedMeanwhileMayHaveComeOutEitherWay) {
  checker_.OnRules(20, {});  // another node told of these first
  checker_.OnRules(10, {{ReadOn("a")}, {}});
  checker_.OnDecision(ToRead("a"), 15, true);
  checker_.OnDecision(ToRead("a"), 15, false);
  EXPECT_TRUE(verdict_.ok());
  checker_.OnDecision(ToRead("a"), 20, true);
  EXPECT_EQ(verdict_.count(), 1u);
}

TEST_F(RightsCheckerTest, OnlyTheRightPasswordLetsAUserIn) {
  checker_.OnRules(10, {{}, {{"alice", "key"}}});
  checker_.OnLogin(1, "alice", "key", 10, true);
  checker_.OnLogin(1, "alice", "other", 10, false);
  checker_.OnLogin(1, "bob", "key", 10, false);
  EXPECT_TRUE(verdict_.ok());
  checker_.OnLogin(1, "alice", "other", 10, true);
  checker_.OnLogin(1, "alice", "key", 10, false);
  checker_.OnLogin(1, "bob", "key", 10, true);
  EXPECT_EQ(verdict_.count(), 3u);
}

}  // namespace
}  // namespace quorate::sim
