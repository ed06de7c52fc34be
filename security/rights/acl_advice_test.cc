#include "security/rights/acl_advice.h"

#include "gtest/gtest.h"

namespace quorate {
namespace {

using enum AclOperation;

NeededRight Need(const std::string& user, AclOperation operation, const std::string& topic) {
  return {.principal = "User:" + user,
          .host = "10.0.0.1",
          .client_id = "app",
          .name = topic,
          .operation = operation,
          .times = 1};
}

Acl Rule(const std::string& user, AclOperation operation, const std::string& topic,
         AclPermission permission = AclPermission::kAllow) {
  return {ResourceType::kTopic,
          PatternType::kLiteral,
          topic,
          "User:" + user,
          "*",
          operation,
          permission};
}

TEST(AclAdviceTest, NamesTheFewestRulesThatAllowWhatWasNeeded) {
  const std::vector<NeededRight> needed = {
      Need("a", kDescribe, "t"), Need("a", kRead, "t"),   Need("a", kWrite, "t"),
      Need("b", kDescribe, "t"), Need("a", kRead, "has"), Need("admin", kWrite, "t"),
  };
  const std::vector<Acl> rules = {Rule("a", kAll, "has")};
  const AclDefaults defaults{.super_users = {"User:admin"}};
  const std::vector<Acl> missing = MissingAcls(needed, rules, defaults);
  EXPECT_EQ(missing, (std::vector<Acl>{Rule("a", kRead, "t"), Rule("a", kWrite, "t"),
                                       Rule("b", kDescribe, "t")}));
  std::vector<Acl> all = rules;
  all.insert(all.end(), missing.begin(), missing.end());
  EXPECT_TRUE(MissingAcls(needed, all, defaults).empty());
}

TEST(AclAdviceTest, NoRuleLetsInWhoDidNotLogInOrGoesAgainstADenial) {
  const std::vector<Acl> rules = {Rule("a", kRead, "t", AclPermission::kDeny)};
  EXPECT_TRUE(
      MissingAcls({Need("ANONYMOUS", kRead, "t"), Need("a", kRead, "t")}, rules, {}).empty());
}

TEST(AclAdviceTest, WhatNoRuleNamesNeedsOneBeforeTheFirstRuleComes) {
  const AclDefaults open{.allows_without_acl = true};
  EXPECT_EQ(MissingAcls({Need("a", kRead, "t")}, {}, open),
            std::vector<Acl>{Rule("a", kRead, "t")});
}

TEST(AclAdviceTest, NamesWhoWouldLoseWhatHeUses) {
  const std::vector<NeededRight> needed = {Need("a", kRead, "t"), Need("b", kRead, "t"),
                                           Need("c", kRead, "t")};
  const std::vector<Acl> before = {Rule("a", kRead, "t"), Rule("b", kRead, "t")};
  EXPECT_EQ(LostRights(needed, before, {Rule("b", kRead, "t")}, {}),
            std::vector<NeededRight>{Need("a", kRead, "t")});
  EXPECT_TRUE(LostRights(needed, before, before, {}).empty());
  // The first rule of a resource takes it from all others.
  EXPECT_EQ(LostRights(needed, {}, {Rule("b", kRead, "t")}, {.allows_without_acl = true}),
            (std::vector<NeededRight>{Need("a", kRead, "t"), Need("c", kRead, "t")}));
}

TEST(AclAdviceTest, TheRightToWriteIdempotentlyIsNeverMissing) {
  EXPECT_TRUE(MissingAcls({Need("a", AclOperation::kIdempotentWrite, "t")}, {}, {}).empty());
}

TEST(AclAdviceTest, WhatNoExactAclAllowsIsListedAndNotSuggested) {
  const std::vector<NeededRight> needed = {
      Need("a", kRead, "*"),      Need("*", kRead, "t"),
      Need("a", kRead, "x\ny"),   Need("a", kRead, ""),
      Need("a", kRead, "denied"), Need("a", AclOperation::kIdempotentWrite, "t")};
  const std::vector<Acl> rules = {Rule("a", kRead, "denied", AclPermission::kDeny)};
  EXPECT_TRUE(MissingAcls(needed, rules, {}).empty());
  EXPECT_EQ(RemainingDenials(needed, rules, {}).size(), needed.size());
  EXPECT_TRUE(
      RemainingDenials({needed.back(), Need("a", AclOperation::kWrite, "t")}, {}, {}).empty());
}

TEST(AclAdviceTest, ASuggestionLiftsNoHostRestriction) {
  Acl restricted = Rule("a", kRead, "t");
  restricted.host = "11.0.0.0/8";
  EXPECT_TRUE(MissingAcls({Need("a", kRead, "t")}, {restricted}, {}).empty());
  EXPECT_EQ(RemainingDenials({Need("a", kRead, "t")}, {restricted}, {}).size(), 1u);
}

TEST(AclAdviceTest, AdviceKeepsAPrincipalLimitedToHosts) {
  Acl limited = Rule("a", kRead, "t");
  limited.host = "192.168.0.0/16";
  EXPECT_EQ(AdviceForDenial(Need("a", kRead, "t"), {limited}),
            "quorate acl add a read --topic t --host 10.0.0.1");
  EXPECT_EQ(AdviceForDenial(Need("b", kRead, "t"), {limited}), "quorate acl add b read --topic t");
}

TEST(AclAdviceTest, ARemovalThatLeavesOrWidensAccessIsNamed) {
  using Lines = std::set<std::string>;
  const std::vector<Acl> removed = {Rule("a", kWrite, "t")};
  EXPECT_EQ(RemovalWarnings(removed, {Rule("a", kRead, "t")}, {{}, true}), Lines());
  EXPECT_EQ(RemovalWarnings(removed, {}, {}), Lines());
  EXPECT_EQ(RemovalWarnings(removed, {Rule("a", kAll, "t")}, {}),
            Lines{"User:a may still write topic t: a rule says \"allow User:a to do anything to "
                  "topic t\""});
  EXPECT_EQ(RemovalWarnings(removed, {}, {{"User:a"}}),
            Lines{"User:a may still write topic t: it is in super.users"});
  EXPECT_EQ(RemovalWarnings(removed, {}, {{}, true}),
            Lines{"every user may now write topic t: it has no ACL left, and "
                  "allow.everyone.if.no.acl.found=true"});
}

TEST(AclAdviceTest, TheLastAclOfAResourceIsFound) {
  const Acl last = Rule("a", kWrite, "t");
  const Acl other = Rule("a", kWrite, "u");
  EXPECT_EQ(LastAclOfResource({other, last}, {other}), last);
  for (const Acl& left : {Rule("b", kRead, "t"), Rule("b", kRead, "*")})
    EXPECT_EQ(LastAclOfResource({left, last}, {left}), std::nullopt);
}

}  // namespace
}  // namespace quorate
