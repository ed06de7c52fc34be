#include "broker/auth/authorizer.h"

#include <memory>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "metadata/acls.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

class AuthorizerTest : public ::testing::Test {
 protected:
  void Start(AuthorizerSettings settings) {
    settings.enabled = true;
    authorizer_ = std::make_unique<Authorizer>(std::move(settings));
    auto info = std::make_shared<ConnectionInfo>();
    info->principal = "User:alice";
    info->peer = {"10.0.0.1", 4711};
    connection_ = info;
  }
  // From now on these rules count, and no others.
  void Use(const std::vector<Acl>& acls) {
    std::vector<std::string> records;
    for (const Acl& acl : acls) records.push_back(RecordOf(acl).SerializeAsString());
    const auto image = std::make_shared<const MetadataImage>(testing::ImageOf(records));
    MetadataDelta delta;
    delta.previous = std::exchange(image_, image);
    for (const ImagePtr& side : {delta.previous, image_}) {
      for (const auto& [key, entry] : side->entries()) delta.entries.insert(key);
    }
    authorizer_->OnImage(*image_, delta);
  }
  Access NewAccess() const {
    return Access(authorizer_.get(), connection_, "app", MonoTime(Millis(5)));
  }
  // "READ t: yes 2" for each use, with its number of times.
  std::vector<std::string> Uses() const {
    std::vector<std::string> uses;
    authorizer_->uses().ForEach([&](const RightAsked& asked, const RightUse& use) {
      uses.push_back(std::string(asked.name) + (use.decision.allowed ? ": yes " : ": no ") +
                     std::to_string(use.times));
    });
    return uses;
  }
  static Acl MayRead(const std::string& topic) {
    return {ResourceType::kTopic, PatternType::kLiteral, topic, "User:alice", "*",
            AclOperation::kRead,  AclPermission::kAllow};
  }

  std::unique_ptr<Authorizer> authorizer_;
  std::shared_ptr<const ConnectionInfo> connection_;
  ImagePtr image_ = std::make_shared<const MetadataImage>();
};

TEST_F(AuthorizerTest, ANewRuleCountsForWhatWasDecidedBefore) {
  Start({});
  Access access = NewAccess();
  EXPECT_FALSE(access.AllowsTopic(AclOperation::kRead, "t"));
  Use({MayRead("t")});
  EXPECT_TRUE(access.AllowsTopic(AclOperation::kRead, "t"));
  Use({});
  EXPECT_FALSE(access.AllowsTopic(AclOperation::kRead, "t"));
  EXPECT_EQ(Uses(), std::vector<std::string>{"t: no 3"});
}

TEST_F(AuthorizerTest, OnTrialNobodyIsRefusedAnything) {
  Start({.report_only = true});
  Access access = NewAccess();
  EXPECT_TRUE(access.AllowsTopic(AclOperation::kRead, "t"));
  EXPECT_TRUE(access.AllowsAnyTopic(AclOperation::kWrite));
  EXPECT_TRUE(access.Shows(AclOperation::kDescribe, ResourceType::kTopic, "left out else"));
  EXPECT_EQ(access.Operations(ResourceType::kTopic, "t", 0x0df8), 0x0df8);
  // Of two rights that would do, the second one is the one that is missing.
  EXPECT_FALSE(access.HasOnCluster(AclOperation::kCreate));
  EXPECT_EQ(Uses(), std::vector<std::string>{"t: no 1"});
}

TEST_F(AuthorizerTest, OnlyRightsThatAreNeededAreRemembered) {
  Start({});
  Use({MayRead("t")});
  Access access = NewAccess();
  EXPECT_FALSE(access.Shows(AclOperation::kDescribe, ResourceType::kTopic, "other"));
  EXPECT_EQ(access.Operations(ResourceType::kTopic, "other", 0x0df8), 0);
  EXPECT_TRUE(Uses().empty());
  EXPECT_TRUE(access.Shows(AclOperation::kDescribe, ResourceType::kTopic, "t"));
  EXPECT_EQ(Uses(), std::vector<std::string>{"t: yes 1"});
}

TEST_F(AuthorizerTest, WhatItRemembersTakesLittle) {
  Start({});
  Access access(authorizer_.get(), connection_, std::string(10'000, 'c'), MonoTime(Millis(5)));
  EXPECT_FALSE(access.AllowsTopic(AclOperation::kRead, std::string(10'000, 't')));
  EXPECT_TRUE(Uses().empty());
  EXPECT_FALSE(access.AllowsTopic(AclOperation::kRead, "t"));
  EXPECT_FALSE(access.AllowsTopic(AclOperation::kRead, "t"));
  EXPECT_EQ(Uses(), std::vector<std::string>{"t: no 2"});
  authorizer_->uses().ForEach(
      [](const RightAsked& asked, const RightUse&) { EXPECT_EQ(asked.client_id.size(), 200u); });
}

}  // namespace
}  // namespace quorate
