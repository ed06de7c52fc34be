#include "admin/acl_access.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

using Operations = std::vector<AclOperation>;

// On topics; a name that ends with a dot is a prefix.
Acl TopicAcl(const std::string& user, AclOperation operation, const std::string& name,
             const std::string& host = "*", AclPermission permission = AclPermission::kAllow) {
  return {ResourceType::kTopic,
          name.ends_with('.') ? PatternType::kPrefixed : PatternType::kLiteral,
          name,
          "User:" + user,
          host,
          operation,
          permission};
}

TEST(AclAccessTest, WildcardsPrefixesAndImpliedOperationsCountAndADenialWins) {
  using enum AclOperation;
  const std::vector acls = {TopicAcl("*", kRead, "shop."), TopicAcl("ann", kWrite, "shop.eu"),
                            TopicAcl("ann", kRead, "*", "*", AclPermission::kDeny),
                            TopicAcl("bob", kAll, "other")};
  const auto scopes = AccessScopes(acls, "", "shop.eu");
  ASSERT_EQ(scopes.size(), 2u);
  EXPECT_EQ(AccessIn(acls, scopes[0]).allowed, (Operations{kRead, kDescribe}));
  EXPECT_EQ(AccessIn(acls, scopes[1]).allowed, (Operations{kWrite, kDescribe}));
  EXPECT_EQ(AccessIn(acls, scopes[1]).denied, Operations{kRead});
  EXPECT_EQ(AccessScopes(acls, "User:unknown", "").size(), 1u);
}

TEST(AclAccessTest, ANarrowerDenialHasItsOwnScope) {
  using enum AclOperation;
  const Acl wide = TopicAcl("ann", kRead, "shop.", "10.0.0.0/8");
  Acl one_name = TopicAcl("ann", kAll, "shop.", "*", AclPermission::kDeny);
  one_name.pattern = PatternType::kLiteral;
  const std::vector acls = {wide, one_name,
                            TopicAcl("ann", kAll, "shop.", "10.0.0.0/24", AclPermission::kDeny),
                            TopicAcl("ann", kWrite, "shop.", "10.0.0.7")};
  const auto scopes = AccessScopes(acls, "User:ann", "");
  ASSERT_EQ(scopes.size(), 4u);
  for (const AccessScope& scope : scopes)
    EXPECT_EQ(AccessIn(acls, scope).allowed.empty(), scope.host != wide.host) << scope.host;
}

}  // namespace
}  // namespace quorate
