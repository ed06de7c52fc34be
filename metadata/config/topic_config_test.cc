#include "metadata/config/topic_config.h"

#include "gtest/gtest.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders

TEST(TopicConfigTest, EveryDefaultIsValidAndEqualsTheStructsDefault) {
  for (const TopicConfigKey& key : TopicConfigKeys()) {
    EXPECT_TRUE(ValidateTopicConfig(key.name, key.default_value).ok()) << key.name;
    EXPECT_FALSE(key.documentation.empty()) << key.name;
  }
  // Set every key on the topic to its default: nothing may change.
  std::vector<std::string> records;
  for (const TopicConfigKey& key : TopicConfigKeys()) {
    records.push_back(
        TopicConfigRecord("a", std::string(key.name), std::string(key.default_value)));
  }
  EXPECT_EQ(ResolveTopicConfig(ImageOf(records), "a", kNoNode, {}), TopicConfig());
}

TEST(TopicConfigTest, EveryNumberReachesItsField) {
  for (const TopicConfigKey& key : TopicConfigKeys()) {
    if (key.type != ConfigType::kInt && key.type != ConfigType::kLong) continue;
    if (!key.without_effect.empty()) continue;
    const std::string value = key.name == "segment.bytes"                ? "1048577"
                              : key.name.substr(0, 12) == "compression." ? "7"
                                                                         : "12";
    const MetadataImage image = ImageOf({TopicConfigRecord("a", std::string(key.name), value)});
    EXPECT_NE(ResolveTopicConfig(image, "a", kNoNode, {}), TopicConfig()) << key.name;
  }
}

TEST(TopicConfigTest, ErrorsNameKeyValueAndWhatIsAllowed) {
  const absl::Status status = ValidateTopicConfig("cleanup.policy", "burn");
  EXPECT_EQ(status.code(), absl::StatusCode::kInvalidArgument);
  for (const char* part : {"cleanup.policy", "burn", "compact", "delete"}) {
    EXPECT_NE(status.message().find(part), absl::string_view::npos) << status;
  }
  EXPECT_FALSE(ValidateTopicConfig("no.such.key", "1").ok());
}

TEST(TopicConfigTest, ValuesOutsideTheirRangeAreRefused) {
  const std::vector<std::pair<const char*, const char*>> bad = {
      {"retention.ms", "-2"},
      {"retention.ms", "x"},
      {"retention.ms", ""},
      {"retention.ms", "99999999999999999999"},
      {"segment.bytes", "1000"},
      {"min.insync.replicas", "0"},
      {"preallocate", "yes"},
      {"min.cleanable.dirty.ratio", "1.5"},
      {"cleanup.policy", "compact,,delete"},
      {"cleanup.policy", "Delete"},
      {"compression.type", ""},
      {"remote.storage.enable", "true"},
      {"quorate.durability", "maybe"},
      {"compression.gzip.level", "0"},
      {"follower.replication.throttled.replicas", "1"},
      {"max.message.bytes", "2147483648"}};
  for (const auto& [key, value] : bad) EXPECT_FALSE(ValidateTopicConfig(key, value).ok()) << key;
  const std::vector<std::pair<const char*, const char*>> good = {
      {"retention.ms", "-1"},
      {"cleanup.policy", "compact, delete"},
      {"cleanup.policy", ""},
      {"retention.ms", " +5\t"},
      {"remote.storage.enable", "False"},
      {"preallocate", "TRUE"},
      {"leader.replication.throttled.replicas", "*"},
      {"leader.replication.throttled.replicas", "0:1,1:2"},
      {"leader.replication.throttled.replicas", "0 : 1, 1 : 2"}};
  for (const auto& [key, value] : good) EXPECT_TRUE(ValidateTopicConfig(key, value).ok()) << key;
}

TEST(TopicConfigTest, WithoutAPolicyNothingIsDeleted) {
  const MetadataImage image =
      ImageOf({TopicConfigRecord("a", "cleanup.policy", ""),
               TopicConfigRecord("b", "cleanup.policy", " compact , delete ,")});
  const TopicConfig none = ResolveTopicConfig(image, "a", kNoNode, {});
  EXPECT_FALSE(none.cleanup_delete);
  EXPECT_FALSE(none.cleanup_compact);
  EXPECT_FALSE(
      ResolveTopicConfig(image, "x", kNoNode, {{"log.cleanup.policy", ""}}).cleanup_delete);
  const ResolvedConfig both =
      ResolveTopicConfigKey(image, "b", kNoNode, {}, *FindTopicConfigKey("cleanup.policy"));
  EXPECT_EQ(both.value, "compact,delete");
  EXPECT_EQ(both.source, ConfigSource::kTopic);
}

TEST(TopicConfigTest, ValuesAreShownClean) {
  const auto clean = [](const char* key, const char* value) {
    return CanonicalTopicConfig(*FindTopicConfigKey(key), value);
  };
  EXPECT_EQ(clean("preallocate", " TRUE "), "true");
  EXPECT_EQ(clean("retention.ms", "+5 "), "5");
  EXPECT_EQ(clean("cleanup.policy", "delete ,delete,\tcompact"), "delete,compact");
  EXPECT_EQ(clean("compression.type", " zstd"), "zstd");
}

// MirrorMaker 2 copies every setting of a topic and gives up at the first that is refused.
TEST(TopicConfigTest, AllOfKafkasSettingsExistWithItsDefaults) {
  const std::map<std::string, std::string> kafka = {
      {"errors.deadletterqueue.group.enable", "false"},
      {"local.retention.bytes", "-2"},
      {"local.retention.ms", "-2"},
      {"max.decompressed.message.bytes", "2147483639"},
      {"remote.copy.lag.bytes", "-1"},
      {"remote.copy.lag.ms", "0"},
      {"remote.log.copy.disable", "false"},
      {"remote.log.delete.on.disable", "false"},
      {"remote.storage.enable", "false"}};
  for (const auto& [name, value] : kafka) {
    const TopicConfigKey* key = FindTopicConfigKey(name);
    ASSERT_NE(key, nullptr) << name;
    EXPECT_EQ(key->default_value, value) << name;
    EXPECT_FALSE(key->without_effect.empty()) << name;
  }
  EXPECT_TRUE(FindTopicConfigKey("cleanup.policy")->without_effect.empty());
}

TEST(TopicConfigTest, ABrokersValueFollowsTheRuleOfTheTopicKey) {
  const auto check = [](std::string_view name, std::string_view value) -> std::string {
    for (const TopicConfigKey& key : TopicConfigKeys()) {
      for (const BrokerSynonym& synonym : BrokerSynonymsOf(key)) {
        if (synonym.name == name) {
          return std::string(ValidateBrokerSynonym(key, synonym, value).message());
        }
      }
    }
    return "no such key";
  };
  EXPECT_EQ(check("log.cleanup.policy", ""), "");
  EXPECT_EQ(check("log.cleanup.policy", "compat"), "a list of compact, delete, or nothing");
  EXPECT_EQ(check("log.retention.hours", "168"), "");
  EXPECT_EQ(check("log.retention.hours", "9223372036854775807"),
            "a whole number from -1 to 2562047788015");
  EXPECT_EQ(check("log.roll.hours", "0"), "a whole number from 1 to 2562047788015");
  EXPECT_EQ(check("log.flush.scheduler.interval.ms", "5"), "");
}

TEST(TopicConfigTest, CompactionLagsMustNotConflict) {
  EXPECT_FALSE(
      ValidateTopicConfigs({{"min.compaction.lag.ms", "10"}, {"max.compaction.lag.ms", "9"}}).ok());
  EXPECT_FALSE(
      ValidateTopicConfigs({{"min.compaction.lag.ms", " 10"}, {"max.compaction.lag.ms", "9 "}})
          .ok());
  EXPECT_TRUE(
      ValidateTopicConfigs({{"min.compaction.lag.ms", "10"}, {"max.compaction.lag.ms", "10"}})
          .ok());
}

TEST(TopicConfigTest, TheTopicWinsOverTheClusterDefaultOverTheFile) {
  const MetadataImage image = ImageOf({BrokerConfigRecord("log.retention.bytes", "2"),
                                       TopicConfigRecord("a", "retention.bytes", "1")});
  const ConfigMap file = {{"log.retention.bytes", "3"}};
  EXPECT_EQ(ResolveTopicConfig(image, "a", kNoNode, file).retention_bytes, 1);
  EXPECT_EQ(ResolveTopicConfig(image, "b", kNoNode, file).retention_bytes, 2);
  EXPECT_EQ(ResolveTopicConfig(MetadataImage(), "b", kNoNode, file).retention_bytes, 3);
  const auto synonyms =
      TopicConfigSynonyms(image, "a", kNoNode, file, *FindTopicConfigKey("retention.bytes"));
  ASSERT_EQ(synonyms.size(), 4u);
  EXPECT_EQ(synonyms[0].source, ConfigSource::kTopic);
  EXPECT_EQ(synonyms[1].source, ConfigSource::kDynamicDefaultBroker);
  EXPECT_EQ(synonyms[2].source, ConfigSource::kStaticBroker);
  EXPECT_EQ(synonyms[2].source_key, "log.retention.bytes");
  EXPECT_EQ(synonyms[3].source, ConfigSource::kDefault);
}

TEST(TopicConfigTest, RetentionIsTakenFromMsThenMinutesThenHours) {
  const auto with = [](const ConfigMap& file) {
    return ResolveTopicConfig(MetadataImage(), "a", kNoNode, file).retention_ms;
  };
  EXPECT_EQ(with({{"log.retention.hours", "2"}}), 7200000);
  EXPECT_EQ(with({{"log.retention.hours", "2"}, {"log.retention.minutes", "3"}}), 180000);
  EXPECT_EQ(with({{"log.retention.minutes", "3"}, {"log.retention.ms", "5"}}), 5);
  EXPECT_EQ(with({{"log.retention.hours", "-1"}}), -1);
}

TEST(TopicConfigTest, AStoredValueThatDoesNotParseCountsAsNotSet) {
  const MetadataImage image = ImageOf({TopicConfigRecord("a", "retention.bytes", "soon")});
  EXPECT_EQ(ResolveTopicConfig(image, "a", kNoNode, {{"log.retention.bytes", "3"}}).retention_bytes,
            3);
}

TEST(TopicConfigTest, DurabilityAndPoliciesAreTyped) {
  const MetadataImage image =
      ImageOf({TopicConfigRecord("a", "quorate.durability", "os"),
               TopicConfigRecord("a", "cleanup.policy", "compact"),
               TopicConfigRecord("a", "compression.type", "zstd"),
               TopicConfigRecord("a", "message.timestamp.type", "LogAppendTime")});
  const TopicConfig config = ResolveTopicConfig(image, "a", kNoNode, {});
  EXPECT_EQ(config.durability, Durability::kOs);
  EXPECT_TRUE(config.cleanup_compact);
  EXPECT_FALSE(config.cleanup_delete);
  EXPECT_EQ(config.compression, CompressionCodec::kZstd);
  EXPECT_EQ(config.timestamp_type, TopicTimestampType::kLogAppendTime);
  EXPECT_EQ(ToString(config.durability), "os");
}

TEST(TopicConfigTest, NothingIsDeletedFromTheTopicsOfCoordinators) {
  for (const char* topic : {"__consumer_offsets", "__transaction_state"}) {
    for (const char* policy : {"delete", "compact,delete", ""}) {
      const absl::Status status = ValidateTopicConfigOf(topic, "cleanup.policy", policy);
      EXPECT_EQ(status.code(), absl::StatusCode::kInvalidArgument) << policy;
      for (const char* part : {"cleanup.policy", topic, "would be deleted"}) {
        EXPECT_NE(status.message().find(part), absl::string_view::npos) << status;
      }
      EXPECT_TRUE(ValidateTopicConfigOf("a", "cleanup.policy", policy).ok());
    }
    EXPECT_TRUE(ValidateTopicConfigOf(topic, "cleanup.policy", " compact").ok());
    EXPECT_TRUE(ValidateTopicConfigOf(topic, "segment.bytes", "104857600").ok());
    EXPECT_FALSE(ValidateTopicConfigOf(topic, "segment.bytes", "x").ok());
  }
}

// Older versions took these settings.
TEST(TopicConfigTest, StoredSettingsAndDefaultsEmptyNoTopicOfCoordinators) {
  const std::string topic = "__consumer_offsets";
  const ConfigMap file = {{"log.cleanup.policy", "delete"}, {"log.retention.ms", "1"}};
  const MetadataImage image = ImageOf({TopicConfigRecord(topic, "cleanup.policy", "delete"),
                                       TopicConfigRecord(topic, "retention.ms", "1000"),
                                       TopicConfigRecord(topic, "retention.bytes", "1000")});
  for (const MetadataImage& one : {image, MetadataImage()}) {
    const TopicConfig config = ResolveTopicConfig(one, topic, kNoNode, file);
    EXPECT_TRUE(config.cleanup_compact);
    EXPECT_FALSE(config.cleanup_delete);
    const ResolvedConfig shown =
        ResolveTopicConfigKey(one, topic, kNoNode, file, *FindTopicConfigKey("cleanup.policy"));
    EXPECT_EQ(shown.value, "compact");
  }
}

}  // namespace
}  // namespace quorate
