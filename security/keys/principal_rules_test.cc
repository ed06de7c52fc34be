#include "security/keys/principal_rules.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

std::string NameBy(std::string_view rules, std::string_view subject) {
  const auto parsed = PrincipalRules::Parse(rules);
  if (!parsed.ok()) return std::string(parsed.status().message());
  const auto name = parsed->NameOf(subject);
  return name.ok() ? *name : "(nobody)";
}

TEST(PrincipalRulesTest, WithoutRulesTheSubjectIsTheName) {
  EXPECT_EQ(*PrincipalRules().NameOf("CN=Alice,OU=Billing"), "CN=Alice,OU=Billing");
}

// The examples of Kafka's SslPrincipalMapperTest.
TEST(PrincipalRulesTest, TheFirstRuleThatFitsCounts) {
  const std::string rules =
      "RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L, "
      "RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L, "
      "RULE:^cn=(.*?),ou=(.*?),dc=(.*?),dc=(.*?)$/$1@$2/U, "
      "RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U, DEFAULT";
  EXPECT_EQ(NameBy(rules, "CN=Duke,OU=ServiceUsers,O=Org,C=US"), "duke");
  EXPECT_EQ(NameBy(rules, "CN=Duke,OU=SME,O=mycp,L=Fulton,ST=MD,C=US"), "duke@sme");
  EXPECT_EQ(NameBy(rules, "cn=duke,ou=sme,dc=mycp,dc=com"), "DUKE@SME");
  EXPECT_EQ(NameBy(rules, "cN=duke,OU=JavaSoft,O=Sun Microsystems"), "DUKE");
  EXPECT_EQ(NameBy(rules, "OU=JavaSoft,O=Sun,C=US"), "OU=JavaSoft,O=Sun,C=US");
}

TEST(PrincipalRulesTest, APatternFitsTheWholeSubject) {
  EXPECT_EQ(NameBy("RULE:CN=admin/admin/", "CN=admin"), "admin");
  EXPECT_EQ(NameBy("RULE:CN=admin/admin/", "CN=admin,OU=Guests"), "(nobody)");
  EXPECT_EQ(NameBy("RULE:CN=admin/admin/", "OU=x,CN=admin"), "(nobody)");
}

TEST(PrincipalRulesTest, WhoFitsNoRuleIsNobody) {
  const auto name = PrincipalRules::Parse("RULE:CN=a/a/")->NameOf("CN=b\n");
  EXPECT_TRUE(absl::IsNotFound(name.status()));
  EXPECT_EQ(name.status().message(), "no rule makes a user of the certificate of \"CN=b\\x0a\"");
  EXPECT_TRUE(absl::IsNotFound(PrincipalRules::Parse("")->NameOf("CN=a").status()));
}

TEST(PrincipalRulesTest, CommasAndBlanksMayStandInARule) {
  EXPECT_EQ(
      NameBy(R"(RULE:^CN=((\\, *|\w)+)(,.*|$)/$1/,DEFAULT)", R"(CN=Tkac\, Adam,OU=ITZ,DC=cz)"),
      R"(Tkac\, Adam)");
  EXPECT_EQ(NameBy("RULE:^CN=([^,DEFAULT,]+)(,.*|$)/$1, DEFAULT/", "CN=bob"), "bob, DEFAULT");
}

TEST(PrincipalRulesTest, EmptyRulesAreIgnored) {
  EXPECT_EQ(NameBy("  , ,RULE:CN=a/x/ ,,  , DEFAULT, ", "CN=a"), "x");
  EXPECT_EQ(NameBy("  , ,RULE:CN=a/x/ ,,  , DEFAULT, ", "CN=b"), "CN=b");
}

TEST(PrincipalRulesTest, ASlashStandsBehindABackslash) {
  EXPECT_EQ(NameBy(R"(RULE:CN=(.*)\/(.*)/$2\/$1/)", "CN=a/b"), "b/a");
}

// What Java's replaceAll does, and so names that stand in people's ACLs.
TEST(PrincipalRulesTest, AllThatThePatternFindsIsReplaced) {
  EXPECT_EQ(NameBy("RULE:.*/admin/", "CN=a"), "adminadmin");
  EXPECT_EQ(NameBy("RULE:^.*$/admin/", "CN=a"), "admin");
  EXPECT_EQ(NameBy("RULE:CN=(.*?)/<$1>/", "CN=abc"), "<>abc");
  EXPECT_EQ(NameBy("RULE:(x?é)*?/-/", "éxé"), "-é-x-é-");
  EXPECT_EQ(NameBy("RULE:/-/", ""), "-");
}

TEST(PrincipalRulesTest, GroupsAreReadAsJavaReadsThem) {
  EXPECT_EQ(NameBy("RULE:CN=(.*)/$12$0$01/", "CN=a"), "a2CN=aa");
  EXPECT_EQ(NameBy("RULE:CN=(.*)/$1@$4/", "CN=a"), "a@$4");
  EXPECT_EQ(NameBy(R"(RULE:CN=(.*)/\$1\a/)", "CN=a"), "$1a");
  EXPECT_EQ(NameBy("RULE:CN=(a)|CN=(b)/<$1$2>/", "CN=b"), "<b>");
}

TEST(PrincipalRulesTest, LettersOfAllScriptsChange) {
  EXPECT_EQ(NameBy("RULE:CN=(.*)/$1/L", "CN=ÖZLEM"), "özlem");
  EXPECT_EQ(NameBy("RULE:CN=(.*)/$1/U", "CN=Strauß"), "STRAUSS");
}

TEST(PrincipalRulesTest, AMalformedRuleIsNamed) {
  for (const char* bad : {"default", "DEFAUL", "DEFAULT/L", "RULE:CN=(.*?)/$1",
                          "rule:^CN=(.*?)$/$1/", "RULE:^CN=(.*?)$/$1/L/U", "RULE:^CN=(.*?)$/L",
                          "RULE:^CN=(.*?)$/LU", "RULE:a/b/l", R"(RULE:a/b\/)"}) {
    const auto rules = PrincipalRules::Parse(std::string("DEFAULT,") + bad);
    ASSERT_TRUE(absl::IsInvalidArgument(rules.status())) << bad;
    EXPECT_NE(std::string(rules.status().message()).find(bad), std::string::npos);
  }
}

TEST(PrincipalRulesTest, LookaroundBackReferencesAndNamedGroupsWork) {
  EXPECT_EQ(NameBy("RULE:^CN=(?!test-)(.*)$/$1/", "CN=a"), "a");
  EXPECT_EQ(NameBy("RULE:^CN=(?!test-)(.*)$/$1/", "CN=test-a"), "(nobody)");
  EXPECT_EQ(NameBy(R"(RULE:^CN=(?<user>\w++),OU=\1$/${user}/)", "CN=ab,OU=ab"), "ab");
}

TEST(PrincipalRulesTest, ARuleThatTakesTooLongDoesNotFallThroughToTheNext) {
  EXPECT_FALSE(
      PrincipalRules::Parse("RULE:(a+)+/x/,DEFAULT")->NameOf(std::string(60, 'a') + "!").ok());
}

TEST(PrincipalRulesTest, NestedCharacterClassesAreRejected) {
  for (const char* bad : {"RULE:[a-z&&[^b]]/x/", "RULE:[a[bc]]/x/"}) {
    EXPECT_TRUE(absl::IsInvalidArgument(PrincipalRules::Parse(bad).status())) << bad;
  }
  EXPECT_EQ(NameBy(R"(RULE:[]a\[]+[^]]/x/)", "a[]b"), "x");
}

TEST(PrincipalRulesTest, AReplacementThatFailsInJavaIsRefused) {
  for (const char* bad : {"RULE:a/$1/", "RULE:(a)/$/", "RULE:(a)/${x}/", "RULE:(a)/$x/"}) {
    EXPECT_TRUE(absl::IsInvalidArgument(PrincipalRules::Parse(bad).status())) << bad;
  }
}

TEST(PrincipalRulesTest, ClassesEscapesAndFlagsMeanWhatTheyMeanInJava) {
  for (const std::string pattern :
       {R"((?U)^CN=([\w-]+).*$)", R"(^CN=([\w-.\u00e4]+).*$)", R"(^CN=([\p{IsLatin}-_]+).*$)",
        R"((?iu)^cn=(?:\Q[\E)?([a-z-]+Ä).*$)"})
    EXPECT_EQ(NameBy("RULE:" + pattern + "/$1/", "CN=a-bä,O=c"), "a-bä") << pattern;
  EXPECT_EQ(NameBy(R"(RULE:^CN=(\p{Alnum}+).*$/$1/)", "CN=a1ä"), "a1");
  EXPECT_FALSE(PrincipalRules::Parse("RULE:(?i)^CN=service$/service/")->NameOf("CN=ſervice").ok());
}

}  // namespace
}  // namespace quorate
