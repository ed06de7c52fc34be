#include "broker/auth/audit.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "base/testing/test_loop.h"
#include "broker/auth/authorizer.h"
#include "metadata/acls.h"
#include "metadata/image_records.h"
#include "metadata/testing/records.h"
#include "metadata/users.h"

namespace quorate {
namespace {

using Lines = std::vector<std::string>;

Acl Writing(const std::string& topic, AclPermission permission) {
  return {ResourceType::kTopic,
          PatternType::kLiteral,
          topic,
          "User:alice",
          "*",
          AclOperation::kWrite,
          permission};
}

class AuditTest : public ::testing::Test {
 protected:
  // The metadata becomes these records, on the word of admin.
  void Become(const std::vector<pb::MetadataRecord>& records) {
    std::vector<std::string> bytes;
    for (const auto& record : records) bytes.push_back(record.SerializeAsString());
    const auto next = std::make_shared<const MetadataImage>(quorate::testing::ImageOf(bytes));
    MetadataDelta delta = DeltaBetween(image, *next);
    delta.batches.emplace_back().cause = {.trigger = "CreateAcls", .principal = "User:admin"};
    delta.batches.emplace_back().cause = {.trigger = "CreateTopics", .principal = "User:bob"};
    audit.Changed(*next, delta);
    authorizer.OnImage(*next, delta);
    image = next;
  }
  bool Write(const std::string& topic, Lacking lacking = Lacking::kRefused) {
    return authorizer.Has(
        {{"User:alice", "10.0.0.7"}, "shop", AclOperation::kWrite, ResourceType::kTopic, topic},
        loop.Now(), lacking, &memo);
  }

  TestLoop loop;
  Lines lines;
  Audit audit{&loop, [this](const std::string& line) { lines.push_back(line); }};
  Authorizer authorizer{{.enabled = true}, &audit};
  RightUses::Memo memo;
  ImagePtr image = std::make_shared<const MetadataImage>();
};

TEST_F(AuditTest, ARefusalNamesWhoWhatAndTheRule) {
  Become({RecordOf(Writing("orders", AclPermission::kDeny)),
          RecordOf(Writing("logs", AclPermission::kAllow))});
  lines.clear();
  for (int i = 0; i < 3; ++i) EXPECT_FALSE(Write("orders"));
  EXPECT_FALSE(Write("bills"));
  EXPECT_TRUE(Write("logs"));
  EXPECT_FALSE(Write("listed", Lacking::kGoesOn));
  const std::string who = "refused: User:alice at 10.0.0.7 (client shop) may not write topic ";
  EXPECT_EQ(lines, (Lines{who + "orders: a rule says \"deny User:alice to write topic orders\"",
                          who + "bills: no rule allows it"}));
  EXPECT_EQ(audit.counts().refusals, 4);
}

TEST_F(AuditTest, ARefusalOfAVeryLongNameIsToldToo) {
  EXPECT_FALSE(Write(std::string(30000, 'x')));
  ASSERT_EQ(lines.size(), 1u);
  EXPECT_LT(lines[0].size(), 400u);
}

TEST_F(AuditTest, ChangesAreToldWithWhoMadeThemAndWithoutSecrets) {
  const ScramCredential keys{"the-salt", std::string(32, 'S'), std::string(32, 'K'), 4096};
  Become({RecordOf(Writing("orders", AclPermission::kAllow))});
  Become({RecordOf("alice", ScramMechanism::kSha256, keys)});
  const std::string by = "permissions changed by User:admin: ";
  std::sort(lines.begin(), lines.end());
  EXPECT_EQ(lines, (Lines{by + "password of user alice for SCRAM-SHA-256 set",
                          by + "rule added: allow User:alice to write topic orders",
                          by + "rule removed: allow User:alice to write topic orders"}));
  EXPECT_EQ(audit.counts().rule_changes, 2);
  EXPECT_EQ(audit.counts().user_changes, 1);
}

TEST_F(AuditTest, ManyChangesAtOnceAreCounted) {
  std::vector<pb::MetadataRecord> rules;
  for (int i = 0; i < 100; ++i) {
    rules.push_back(RecordOf(Writing(std::to_string(i), AclPermission::kAllow)));
  }
  Become(rules);
  ASSERT_EQ(lines.size(), Audit::kMostChanges + 1u);
  EXPECT_NE(lines.back().find("80 more ACLs"), std::string::npos);
  EXPECT_EQ(audit.counts().rule_changes, 100);
}

}  // namespace
}  // namespace quorate
