#include "controller/access_control.h"

#include <algorithm>

#include "controller/renamed_topic_acls.h"
#include "gtest/gtest.h"
#include "metadata/acls.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/testing/records.h"
#include "metadata/users.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::KafkaError;

Acl Reads(const std::string& user, const std::string& topic) {
  return {ResourceType::kTopic, PatternType::kLiteral, topic, "User:" + user, "*",
          AclOperation::kRead,  AclPermission::kAllow};
}

class AccessControlTest : public ::testing::Test {
 protected:
  pb::AlterUsersResponse AlterUsers(const std::vector<pb::MetadataRecord>& records) {
    pb::AlterUsersRequest request;
    for (const auto& record : records) *request.add_credentials() = record.user_credential();
    pb::AlterUsersResponse response;
    EXPECT_TRUE(AccessControl::AlterUsers(request, quorum_, &changes_, &response).ok());
    return response;
  }
  pb::AlterAclsResponse AlterAcls(const std::vector<Acl>& added,
                                  const std::vector<pb::AclFilter>& removed = {}) {
    pb::AlterAclsRequest request;
    for (const Acl& acl : added) *request.add_added() = RecordOf(acl).acl();
    for (const auto& filter : removed) *request.add_removed() = filter;
    pb::AlterAclsResponse response;
    EXPECT_TRUE(AccessControl::AlterAcls(request, quorum_, &changes_, &response).ok());
    return response;
  }
  static pb::AclFilter Of(const std::string& topic) {
    pb::AclFilter filter;
    filter.set_resource_type(2);
    filter.set_pattern_type(3);
    filter.set_resource_name(topic);
    filter.set_operation(1);
    filter.set_permission(1);
    return filter;
  }

  QuorumStatus quorum_;  // without nodes, so all know users
  ChangeSet changes_{MetadataImage(), LogIndex(0)};
};

TEST_F(AccessControlTest, AUserGetsAPasswordAndLosesIt) {
  const ScramCredential credential{"salt", "stored", "server", kLeastScramIterations};
  EXPECT_EQ(AlterUsers({RecordOf("alice", ScramMechanism::kSha256, credential)}).results(0).error(),
            0);
  EXPECT_TRUE(FindCredential(changes_.image(), "alice", ScramMechanism::kSha256).has_value());
  EXPECT_EQ(
      AlterUsers({RecordOf("alice", ScramMechanism::kSha256, std::nullopt)}).results(0).error(), 0);
  EXPECT_FALSE(FindCredential(changes_.image(), "alice", ScramMechanism::kSha256).has_value());
}

TEST_F(AccessControlTest, FirstUsersAreAddedOnceAndDoNotComeBack) {
  const ScramCredential credential{"salt", "stored", "server", kLeastScramIterations};
  const std::vector<ScramUser> users = {{"alice", ScramMechanism::kSha256, credential},
                                        {"bob", ScramMechanism::kSha512, credential}};
  AccessControl::AddFirstUsers(users, &changes_);
  EXPECT_EQ(CredentialsIn(changes_.image()).size(), 2u);
  AlterUsers({RecordOf("alice", ScramMechanism::kSha256, std::nullopt),
              RecordOf("bob", ScramMechanism::kSha512, std::nullopt)});
  AccessControl::AddFirstUsers(users, &changes_);
  EXPECT_TRUE(CredentialsIn(changes_.image()).empty());
}

TEST_F(AccessControlTest, AClusterWithABrokerGetsNoFirstUsers) {
  pb::MetadataRecord broker;
  ASSERT_TRUE(broker.ParseFromString(testing::RegisterRecord(1, 0)));
  changes_.Add(broker);
  AccessControl::AddFirstUsers({{"alice", ScramMechanism::kSha256, {"s", "k", "k", 4096}}},
                               &changes_);
  EXPECT_TRUE(CredentialsIn(changes_.image()).empty());
}

TEST_F(AccessControlTest, WhatIsNotThereCannotGo) {
  const auto response = AlterUsers({RecordOf("alice", ScramMechanism::kSha512, std::nullopt)});
  EXPECT_EQ(response.results(0).error(), Code(KafkaError::kResourceNotFound));
}

TEST_F(AccessControlTest, AnAclIsThereOnceHoweverOftenItIsAdded) {
  AlterAcls({Reads("alice", "a"), Reads("alice", "a")});
  EXPECT_EQ(AclsIn(changes_.image()).size(), 1u);
}

TEST_F(AccessControlTest, FiltersSayWhatTheyRemoved) {
  AlterAcls({Reads("alice", "a"), Reads("bob", "a"), Reads("bob", "b")});
  const auto response = AlterAcls({}, {Of("a"), Of("a"), Of("c")});
  ASSERT_EQ(response.removed_size(), 3);
  EXPECT_EQ(response.removed(0).acls_size(), 2);
  EXPECT_EQ(response.removed(1).acls_size(), 2);
  EXPECT_EQ(response.removed(2).acls_size(), 0);
  EXPECT_EQ(AclsIn(changes_.image()), std::vector<Acl>{Reads("bob", "b")});
}

TEST_F(AccessControlTest, AnAclThatCannotBeIsRefused) {
  pb::AlterAclsRequest request;
  request.add_added()->set_principal("User:alice");
  pb::AlterAclsResponse response;
  const absl::Status refused = AccessControl::AlterAcls(request, quorum_, &changes_, &response);
  EXPECT_EQ(kafka::ErrorFor(refused), KafkaError::kInvalidRequest);
}

TEST_F(AccessControlTest, TheMechanismThatWasSetLastSupersedesTheOtherUnlessBothHaveOneSalt) {
  using enum ScramMechanism;
  const auto set = [this](ScramMechanism mechanism, const std::string& salt) {
    AlterUsers({RecordOf("alice", mechanism, ScramCredential{salt, "k", "k", 4096})});
  };
  const auto superseded = [this] {
    return std::pair(FindCredential(changes_.image(), "alice", kSha256)->is_superseded,
                     FindCredential(changes_.image(), "alice", kSha512)->is_superseded);
  };
  set(kSha256, "one");
  set(kSha512, "two");
  EXPECT_EQ(superseded(), std::pair(true, false));
  set(kSha256, "three");
  EXPECT_EQ(superseded(), std::pair(false, true));
  set(kSha512, "three");
  EXPECT_EQ(superseded(), std::pair(false, false));
}

TEST_F(AccessControlTest, ARangeIsRejectedUntilTheUpgradeIsFinished) {
  pb::MetadataRecord level;
  ASSERT_TRUE(level.ParseFromString(
      testing::FeatureRecord(std::string(kMetadataLevelFeature), kDisksLevel)));
  changes_.Add(level);
  Acl acl = Reads("alice", "a");
  acl.host = "10.0.0.0/8";
  pb::AlterAclsRequest request;
  *request.add_added() = RecordOf(acl).acl();
  pb::AlterAclsResponse response;
  EXPECT_FALSE(AccessControl::AlterAcls(request, quorum_, &changes_, &response).ok());
  changes_.Add(RecordOf(acl));  // as the previous version stores it
  ASSERT_TRUE(changes_.RequireLevel(kHostRangesLevel, quorum_).ok());
  EXPECT_EQ(MatchingOf(acl, changes_.image()), AclMatching::kAsText);
  AlterAcls({acl});
  EXPECT_EQ(MatchingOf(acl, changes_.image()), AclMatching::kNormalized);
}

TEST_F(AccessControlTest, ARenamedTopicKeepsItsAclsAndGetsNoNewReader) {
  Acl prefix = Reads("bob", "pay-");
  prefix.pattern = PatternType::kPrefixed;
  AlterAcls({Reads("alice", "pay"), prefix});
  EXPECT_FALSE(CopyTopicAcls("pay", "pay-meanwhile", &changes_).ok());
  Acl deny = Reads("bob", "pay");
  deny.permission = AclPermission::kDeny;
  AlterAcls({deny});
  ASSERT_TRUE(CopyTopicAcls("pay", "pay-meanwhile", &changes_).ok());
  deny.name = "pay-meanwhile";
  for (const Acl& copy : {deny, Reads("alice", "pay-meanwhile")})
    EXPECT_EQ(std::ranges::count(AclsIn(changes_.image()), copy), 1);
  prefix.operation = AclOperation::kDelete;
  AlterAcls({prefix});
  EXPECT_FALSE(CopyTopicAcls("pay", "pay-meanwhile-2", &changes_).ok());
}

}  // namespace
}  // namespace quorate
