#include "security/kerberos/kerberos_rules.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

std::string Map(const std::vector<std::string>& rules, const std::string& principal) {
  return KerberosRules::Parse(rules)->NameOf(principal, "HOME").value_or("rejected");
}

TEST(KerberosRulesTest, DefaultAppliesOnlyToTheDefaultRealm) {
  EXPECT_EQ(Map({"DEFAULT"}, "alice@HOME"), "alice");
  EXPECT_EQ(Map({"DEFAULT"}, "shop/host@HOME"), "shop");
  for (const char* other :
       {"alice@AWAY", "alice@home", "alice", "a/b/c@HOME", "a\\/b@HOME", "@HOME"})
    EXPECT_EQ(Map({"DEFAULT"}, other), "rejected") << other;
}

TEST(KerberosRulesTest, TheFirstRuleWhoseCountAndFilterMatchApplies) {
  const std::vector<std::string> rules = {"RULE:[1:$1@$0](.*@AWAY)s/@.*///L",
                                          "RULE:[2:$2-$1](db-.*)/U", "DEFAULT"};
  EXPECT_EQ(Map(rules, "Bob@AWAY"), "bob");
  EXPECT_EQ(Map(rules, "Bob@AWAY2"), "rejected");
  EXPECT_EQ(Map(rules, "Bob/x@AWAY"), "rejected");
  EXPECT_EQ(Map(rules, "shop/db@HOME"), "DB-SHOP");
  EXPECT_EQ(Map(rules, "Bob@HOME"), "Bob");
}

TEST(KerberosRulesTest, ASubstitutionRepeatsOnlyWithG) {
  EXPECT_EQ(Map({"RULE:[1:$1]s/a(.)/$1/"}, "abac@X"), "bac");
  EXPECT_EQ(Map({"RULE:[1:$1]s/a(.)/$1/g"}, "abac@X"), "bc");
  EXPECT_EQ(Map({"RULE:[1:$1]s/.*/admin/"}, "a@X"), "admin");
}

TEST(KerberosRulesTest, AnInvalidResultDoesNotFallThrough) {
  EXPECT_EQ(Map({"RULE:[1:$1@$0]", "DEFAULT"}, "a@HOME"), "rejected");
  EXPECT_EQ(Map({"RULE:[1:$1]s/a//", "DEFAULT"}, "a@HOME"), "rejected");
}

TEST(KerberosRulesTest, RejectsMalformedRules) {
  for (const char* rule : {"default", "RULE:a/b/", "RULE:[1:$2]", "RULE:[1:$]", "RULE:[1:$1]([)",
                           "RULE:[1:$1]s/a/\\/", "RULE:[1:$1]x", "RULE:[99999999999:$1]"})
    EXPECT_FALSE(KerberosRules::Parse({rule}).ok()) << rule;
}

}  // namespace
}  // namespace quorate
