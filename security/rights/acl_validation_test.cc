#include "security/rights/acl_validation.h"

#include "gtest/gtest.h"

namespace quorate {
namespace {

Acl AclWith(const std::string& topic, const std::string& principal, const std::string& host) {
  return {ResourceType::kTopic, PatternType::kLiteral, topic, principal, host};
}

TEST(AclValidationTest, AHostIsAnAddressARangeOrTheWildcard) {
  for (const char* host : {"*", "10.0.0.1", "0.0.0.0/0", "10.1.2.3/8", "::1", "2001:DB8::/32"})
    EXPECT_EQ(WhyInvalid(AclWith("t", "User:a", host)), "") << host;
  for (const char* host :
       {"", "localhost", "10.*", "10.0.0.1 ", "10.0.0.1:9092", "10.0.0.0/33", "10.0.0.0/",
        "10.0.0.0/-1", "010.0.0.1", "[::1]", "::ffff:10.0.0.0/8", "0.0.0.0", "::"})
    EXPECT_NE(WhyInvalid(AclWith("t", "User:a", host)), "") << host;
}

TEST(AclValidationTest, APrincipalIsSpeltAsAClientsIs) {
  for (const char* name :
       {"User:*", "User:", "User:Ann Lee", "User:a:b", R"(User:CN=a\, B=c,O=d\ )"})
    EXPECT_EQ(WhyInvalid(AclWith("t", name, "*")), "") << name;
  for (const char* name : {"user:a", "Group:a", "User: a", "User:a\r", "User:CN=a, O=b"})
    EXPECT_NE(WhyInvalid(AclWith("t", name, "*")), "") << name;
  EXPECT_EQ(NormalizedPrincipal(" USER : CN = a b, O = c "), "User:CN=a b,O=c");
}

TEST(AclValidationTest, OnlyALiteralStarIsAWildcard) {
  Acl acl = AclWith("*", "User:a", "*");
  EXPECT_EQ(WhyInvalid(acl), "");
  acl.pattern = PatternType::kPrefixed;
  EXPECT_NE(WhyInvalid(acl), "");
  for (const char* topic : {"pay*", "a,b", "a "})
    EXPECT_NE(WhyInvalid(AclWith(topic, "User:a", "*")), "") << topic;
}

TEST(AclValidationTest, AnOperationThatNoRequestNeedsIsReported) {
  Acl acl = AclWith("t", "User:a", "*");
  acl.operation = AclOperation::kWrite;
  EXPECT_EQ(WhyDoubtful(acl), "");
  acl.resource = ResourceType::kGroup;
  EXPECT_NE(WhyDoubtful(acl), "");
}

TEST(AclValidationTest, PatternsListsAndOtherSpellingsOfASubjectAreReported) {
  for (const char* name : {"User:bo*", "User:a,b", "User:cn=a,o=b", "User:/O=b/CN=a",
                           "User:SN=b,CN=a", "User:CN=a#1", R"(User:CN=\C3\BC)"})
    EXPECT_NE(WhyDoubtful(AclWith("t", name, "*")), "") << name;
  for (const char* name : {"User:*", "User:CN=a,O=b"})
    EXPECT_EQ(WhyDoubtful(AclWith("*", name, "*")), "") << name;
}

}  // namespace
}  // namespace quorate
