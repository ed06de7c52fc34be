#include "cli/kafka_tools/kafka_acl_selection.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

KafkaAclFlags ForAliceOnOrders() {
  KafkaAclFlags flags;
  flags.names[ResourceType::kTopic] = {" orders", "orders"};
  flags.principals[AclPermission::kAllow] = {"User:alice"};
  return flags;
}

TEST(SelectAcls, DefaultsToAllOperationsFromAnyHost) {
  const auto selected = *SelectAcls(ForAliceOnOrders());
  ASSERT_EQ(selected.size(), 1u);
  EXPECT_EQ(selected[0].acls,
            (std::vector{Acl{.name = "orders", .principal = "User:alice", .host = "*"}}));
}

TEST(SelectAcls, RolesAddUpAndTheClusterStaysLiteral) {
  KafkaAclFlags flags = ForAliceOnOrders();
  flags.producer = flags.consumer = flags.idempotent = true;
  flags.pattern = "PREFIXED";
  flags.names[ResourceType::kGroup] = {"billing"};
  const auto selected = *SelectAcls(flags);
  ASSERT_EQ(selected.size(), 3u);
  EXPECT_EQ(selected[0].acls.size(), 4u);
  EXPECT_EQ(selected[1].acls.at(0).pattern, PatternType::kPrefixed);
  EXPECT_EQ(selected[2].acls.at(0).pattern, PatternType::kLiteral);
}

TEST(SelectAcls, AFlagThatNarrowsIsNeverIgnored) {
  KafkaAclFlags flags = ForAliceOnOrders();
  flags.hosts[AclPermission::kDeny] = {"10.0.0.1"};
  EXPECT_FALSE(SelectAcls(flags).ok());
  flags.hosts.clear();
  flags.principals.clear();
  EXPECT_TRUE(SelectAcls(flags)->at(0).acls.empty());
  flags.operations = {"Read"};
  EXPECT_FALSE(SelectAcls(flags).ok());
}

}  // namespace
}  // namespace quorate
