#include "metadata/acls.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "base/random.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/replay.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

const Acl kRead = {.resource = ResourceType::kTopic,
                   .pattern = PatternType::kPrefixed,
                   .name = "orders",
                   .principal = "User:alice",
                   .host = "*",
                   .operation = AclOperation::kRead,
                   .permission = AclPermission::kAllow};

std::string Record(const Acl& acl, bool gone = false) {
  return RecordOf(acl, gone).SerializeAsString();
}

TEST(AclsTest, ARecordSaysAllThatAnAclSays) {
  const absl::StatusOr<Acl> acl = AclOf(RecordOf(kRead).acl());
  ASSERT_TRUE(acl.ok()) << acl.status();
  EXPECT_EQ(*acl, kRead);
}

TEST(AclsTest, AclsThatDifferInAnythingStandBesideEachOther) {
  std::vector<Acl> acls(8, kRead);
  acls[1].resource = ResourceType::kGroup;
  acls[2].pattern = PatternType::kLiteral;
  acls[3].name = "order";
  acls[4].principal = "sUser:alice";
  acls[5].host = "10.0.0.1";
  acls[6].operation = AclOperation::kWrite;
  acls[7].permission = AclPermission::kDeny;
  std::vector<std::string> records;
  for (const Acl& acl : acls) records.push_back(Record(acl));
  std::vector<Acl> found = AclsIn(testing::ImageOf(records));
  std::sort(found.begin(), found.end());
  std::sort(acls.begin(), acls.end());
  EXPECT_EQ(found, acls);
}

// Names with spaces, colons and digits read like other parts of the key.
TEST(AclsTest, NoNameReadsLikeAnotherAcl) {
  Acl one = kRead;
  Acl other = kRead;
  one.name = "a 1:b";
  one.principal = "c";
  other.name = "a";
  other.principal = "b 1:c";
  EXPECT_NE(KeyOfAcl(RecordOf(one).acl()), KeyOfAcl(RecordOf(other).acl()));
}

TEST(AclsTest, ANumberWithoutAMeaningIsRefused) {
  std::vector<pb::MetadataRecord> bad(5, RecordOf(kRead));
  bad[0].mutable_acl()->set_resource_type(static_cast<pb::AclRecord::ResourceType>(1));
  bad[1].mutable_acl()->set_pattern_type(static_cast<pb::AclRecord::PatternType>(2));
  bad[2].mutable_acl()->set_operation(static_cast<pb::AclRecord::Operation>(99));
  bad[3].mutable_acl()->set_permission(static_cast<pb::AclRecord::Permission>(0));
  bad[4].mutable_acl()->clear_resource_name();
  for (const pb::MetadataRecord& record : bad) {
    EXPECT_TRUE(absl::IsInvalidArgument(AclOf(record.acl()).status()));
    MetadataImage image;
    EXPECT_FALSE(Replay(LogIndex(0), record.SerializeAsString(), &image, nullptr).ok());
  }
}

TEST(AclsTest, AnIndexFollowsTheImages) {
  SeededRandom random(1);
  auto image = std::make_shared<const MetadataImage>();
  AclIndex index;
  for (int step = 0; step < 300; ++step) {
    MetadataImage next = *image;
    MetadataDelta delta;
    delta.previous = image;
    for (uint64_t left = random.Below(4); left > 0; --left) {
      Acl acl = kRead;
      acl.name = std::string(1, static_cast<char>('a' + random.Below(10)));
      ASSERT_TRUE(Replay(next.index(), Record(acl, random.Chance(0.5)), &next, &delta).ok());
      ASSERT_TRUE(Replay(next.index(), testing::FeatureRecord("f", step + 1), &next, &delta).ok());
    }
    FollowAcls(next, delta, &index);
    const std::vector<Acl> acls = AclsIn(next);
    ASSERT_EQ(index.size(), acls.size());
    for (const Acl& acl : acls) {
      EXPECT_TRUE(
          index.Decide({"User:alice", "h"}, AclOperation::kRead, acl.resource, acl.name, false)
              .allowed);
    }
    image = std::make_shared<const MetadataImage>(std::move(next));
  }
}

TEST(AclsTest, AllNodesHaveToKnowAclsBeforeThereAreAny) {
  EXPECT_EQ(FindKind(pb::MetadataRecord::kAcl)->level, kUsersLevel);
}

TEST(AclsTest, AStoredDenyMatchesItsRangeAfterTheUpgradeAndAnAllowOnceItIsAddedAgain) {
  MetadataImage image;
  AclIndex index;
  const auto apply = [&](const std::string& record) {
    MetadataDelta delta;
    delta.previous = std::make_shared<const MetadataImage>(image);
    ASSERT_TRUE(Replay(image.index(), record, &image, &delta).ok());
    FollowAcls(image, delta, &index);
  };
  const auto decide = [&index](std::string_view host) {
    return index.Decide({"User:alice", host}, kRead.operation, kRead.resource, "orders", true);
  };
  Acl allow = kRead;
  allow.host = "10.0.0.0/8";
  Acl deny = kRead;
  deny.host = "11.0.0.0/8";
  deny.permission = AclPermission::kDeny;
  apply(Record(allow));
  apply(Record(deny));
  EXPECT_EQ(decide("11.0.0.1").by, std::nullopt);
  apply(testing::FeatureRecord(std::string(kMetadataLevelFeature), kHostRangesLevel));
  EXPECT_EQ(decide("11.0.0.1").by, deny);
  EXPECT_FALSE(decide("10.0.0.1").allowed);
  pb::MetadataRecord again = RecordOf(allow);
  again.mutable_acl()->set_normalized(true);
  apply(again.SerializeAsString());
  EXPECT_TRUE(decide("10.0.0.1").allowed);
}

}  // namespace
}  // namespace quorate
