#include "history/access_words.h"

#include <gtest/gtest.h>

#include "metadata/acls.h"

namespace quorate {
namespace {

const Acl kOddAcl{ResourceType::kTopic, PatternType::kPrefixed, "in", "User:CN=a/b, 1:x", "::1",
                  AclOperation::kRead,  AclPermission::kDeny};

StatePath OddAclPath() { return StatePath({"acl", KeyOfAcl(RecordOf(kOddAcl).acl())}); }

TEST(AccessWordsTest, AKeyGivesBackItsAcl) {
  EXPECT_EQ(AclAt(OddAclPath()), kOddAcl);
  EXPECT_EQ(InWords({OddAclPath(), PartChange::Kind::kRemoved, {}}),
            "deleted ACL: User:CN=a/b, 1:x may not read topic in* (prefix) from ::1");
  for (const char* key : {"", "1", "9:a", "1:2 1:3", "99999999999999999999:x"})
    EXPECT_FALSE(AclAt(StatePath({"acl", key}))) << key;
}

TEST(AccessWordsTest, APathSelectsByPrincipalOrResource) {
  const auto covers = [](const std::string& text) {
    return StatePath::Parse(text)->Covers(OddAclPath());
  };
  EXPECT_TRUE(covers(OddAclPath().ToShortString()));
  EXPECT_TRUE(covers(OddAclPath().ToString()));
  EXPECT_TRUE(covers("acl/CN=a/b, 1:x"));
  EXPECT_TRUE(covers("acl/Topic:invoices"));
  EXPECT_FALSE(covers("acl/group:invoices"));
  EXPECT_FALSE(covers("acl/topic:orders"));
  EXPECT_FALSE(covers("users/CN=a/b, 1:x"));
}

TEST(AccessWordsTest, ATopicMayStillBeCalledUsers) {
  EXPECT_EQ(StatePath::Parse("users")->ToString(), "topics/users");
  EXPECT_EQ(StatePath::Parse("users/3")->ToString(), "topics/users/3");
  EXPECT_EQ(StatePath::Parse("users/ann")->ToString(), "user_credential/ann");
}

}  // namespace
}  // namespace quorate
