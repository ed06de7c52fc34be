#include "security/rights/right_words.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate {
namespace {

const Acl kDeny = {ResourceType::kTopic, PatternType::kPrefixed, "ord", "User:alice", "10.0.0.1",
                   AclOperation::kWrite, AclPermission::kDeny};

TEST(RightWordsTest, ARuleSaysWhoWhatAndFromWhere) {
  EXPECT_EQ(RuleText(kDeny), "deny User:alice to write topic ord* from 10.0.0.1");
  EXPECT_EQ(RuleText({ResourceType::kCluster, PatternType::kLiteral, "kafka-cluster", "User:*", "*",
                      AclOperation::kAll, AclPermission::kAllow}),
            "allow User:* to do anything to the cluster");
  EXPECT_EQ(RefusalText(std::nullopt), "no rule allows it");
}

TEST(RightWordsTest, NamesStayTextAndShort) {
  EXPECT_EQ(RightText(AclOperation::kRead, ResourceType::kGroup, "a\x1b"), "read group a\\x1b");
  EXPECT_LT(RightText(AclOperation::kRead, ResourceType::kGroup, std::string(30000, 'g')).size(),
            300u);
}

TEST(RightWordsTest, CommandsCanBePasted) {
  EXPECT_EQ(WordsToAllow("User:alice", "write", ResourceType::kTransactionalId, "a b"),
            "acl add alice write --transactional-id 'a b'");
  EXPECT_EQ(WordsToAllow("User:a", "read", ResourceType::kTopic, "--deny"),
            "acl add a read --topic=--deny");
  EXPECT_NE(WordsToAllow("User:a:b", "read", ResourceType::kTopic, "t").find("User:a:b"),
            std::string::npos);
  EXPECT_TRUE(WordsToRemove(kDeny).ends_with(
      " write --topic ord --prefixed --host 10.0.0.1 --deny --exact"));
}

}  // namespace
}  // namespace quorate
