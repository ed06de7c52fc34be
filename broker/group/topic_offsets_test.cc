#include "broker/group/topic_offsets.h"

#include "gtest/gtest.h"
#include "metadata/kinds.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders

const Uuid kOld = TestUuid(1);
const Uuid kNew = TestUuid(2);
const OffsetKey kKey{"t", 3};

CommittedOffset OffsetIn(const Uuid& topic, int64_t offset, int64_t written) {
  CommittedOffset out;
  out.offset = offset;
  out.topic_id = topic;
  out.written = Offset(written);
  return out;
}

// The older one was deleted and may come back.
MetadataImage BothKept() {
  return ImageOf({FeatureRecord(std::string(kMetadataLevelFeature), MetadataLevel()),
                  TopicRecord("t", kNew), DeletedTopicRecord("t", kOld)});
}

TEST(TopicOffsetsTest, AKeyWithoutNameIsThatOfNoOtherTopic) {
  const OffsetKey key = KeyWithoutName(kKey, kOld);
  EXPECT_NE(key.topic, "t");
  EXPECT_EQ(TopicNameIn(key), "t");
  EXPECT_EQ(key.partition, 3);
  EXPECT_NE(key, KeyWithoutName(kKey, kNew));
}

TEST(TopicOffsetsTest, WhatANewTopicReplacesIsKeptWhileItsTopicMayComeBack) {
  const OffsetMap offsets = {{kKey, OffsetIn(kOld, 400, 1)}};
  const auto replaced = ReplacedBy(offsets, kKey, kNew, BothKept());
  ASSERT_TRUE(replaced.has_value());
  EXPECT_EQ(replaced->first, KeyWithoutName(kKey, kOld));
  EXPECT_EQ(replaced->second.offset, 400);
  EXPECT_FALSE(ReplacedBy(offsets, kKey, kOld, BothKept()).has_value()) << "its own next one";
  EXPECT_FALSE(ReplacedBy(offsets, kKey, kNew, ImageOf({TopicRecord("t", kNew)})).has_value())
      << "its topic is gone for good";
  EXPECT_FALSE(ReplacedBy({}, kKey, kNew, BothKept()).has_value());
}

TEST(TopicOffsetsTest, EachTopicOfANameHasItsOwn) {
  const OffsetMap offsets = {{kKey, OffsetIn(kNew, 5, 2)},
                             {KeyWithoutName(kKey, kOld), OffsetIn(kOld, 400, 2)}};
  const MetadataImage later = ImageOf({TopicRecord("t", kNew)});
  EXPECT_EQ(TopicOffsets(&offsets, &later).Find(kKey)->offset, 5);
  const MetadataImage back = ImageOf({TopicRecord("t", kOld)});
  EXPECT_EQ(TopicOffsets(&offsets, &back).Find(kKey)->offset, 400);
  EXPECT_EQ(TopicOffsets(&offsets, &back).Find({"t", 0}), nullptr);
  const MetadataImage third = ImageOf({TopicRecord("t", TestUuid(3))});
  EXPECT_EQ(TopicOffsets(&offsets, &third).Find(kKey), nullptr) << "begins without any";
}

TEST(TopicOffsetsTest, OffsetsFollowTheirTopicToAnotherName) {
  const OffsetMap offsets = {{kKey, OffsetIn(kNew, 5, 2)},
                             {KeyWithoutName(kKey, kNew), OffsetIn(kNew, 4, 1)}};
  const MetadataImage renamed = ImageOf({TopicRecord("t", kOld), TopicRecord("u", kNew)});
  EXPECT_EQ(TopicOffsets(&offsets, &renamed).Find({"u", 3})->offset, 5) << "the latest";
  EXPECT_EQ(KeysOf(offsets, renamed), (std::set<OffsetKey>{{"u", 3}}));
}

TEST(TopicOffsetsTest, KeysBehindATopicAreAllOfItsOwn) {
  const OffsetKey older = KeyWithoutName(kKey, kNew);
  const OffsetMap offsets = {{kKey, OffsetIn(kNew, 5, 2)},
                             {older, OffsetIn(kNew, 4, 1)},
                             {{"t", 4}, OffsetIn(kNew, 6, 1)}};
  const MetadataImage now = ImageOf({TopicRecord("t", kNew)});
  EXPECT_EQ(KeysBehind(offsets, {kKey}, now), (std::vector<OffsetKey>{kKey, older}));
  const OffsetMap kept = {{kKey, OffsetIn(kOld, 400, 1)}};
  EXPECT_TRUE(KeysBehind(kept, {kKey}, BothKept()).empty()) << "of the one that may come back";
  EXPECT_EQ(KeysBehind(kept, {kKey}, MetadataImage()), std::vector<OffsetKey>{kKey});
}

TEST(TopicOffsetsTest, OneThatNamesNoTopicIsThatOfTheName) {
  const OffsetMap offsets = {{kKey, OffsetIn(Uuid(), 7, 1)}};
  const MetadataImage image = ImageOf({TopicRecord("t", kNew)});
  EXPECT_EQ(TopicOffsets(&offsets, &image).Find(kKey)->offset, 7);
  const MetadataImage none;
  EXPECT_EQ(TopicOffsets(&offsets, &none).Find(kKey)->offset, 7);
}

}  // namespace
}  // namespace quorate
