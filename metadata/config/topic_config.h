// metadata/config/topic_config.h
//
// The keys that can be set on a topic: types, defaults, broker synonyms, documentation, allowed
// values; and TopicConfig, the resulting values for one topic.
//
// The first value found counts. The places are, in this order: the topic; its broker synonym on
// this broker, then in the cluster default (both dynamic, in the image); the broker's static
// configuration (server.properties); the built-in default.
//
// Topics of coordinators are always compacted, and no record is deleted from them by age or size. A
// config that contradicts this is refused; if it is already stored, or set for all topics, it does
// not count.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "base/compression_codec.h"
#include "base/ids.h"
#include "base/log_layout.h"
#include "metadata/config/config_type.h"
#include "metadata/metadata_image.h"

namespace quorate {

// The source of a value; numbers as in Kafka's DescribeConfigs response.
enum class ConfigSource : int8_t {
  kTopic = 1,
  kDynamicBroker = 2,
  kDynamicDefaultBroker = 3,
  kStaticBroker = 4,
  kDefault = 5,
  kGroup = 8,
};

// The source in words: "the topic", "all brokers", "default".
std::string_view SetFor(ConfigSource source);

struct TopicConfigKey {
  std::string_view name;  // "retention.ms"
  ConfigType type;
  std::string default_value;
  std::string_view broker_synonym;  // "log.retention.ms"; empty = none
  std::string_view documentation;
  // Why the key has no effect, although its value is checked, stored and shown; empty: it has an
  // effect.
  std::string_view without_effect;
};

// A broker key that sets the default of a topic key.
struct BrokerSynonym {
  std::string_view name;                // "log.retention.hours"
  int64_t unit = 1;                     // the topic's value is the broker's times this
  std::string_view default_value = {};  // empty: none, so a weaker synonym counts
};

// All keys, sorted by name.
const std::vector<TopicConfigKey>& TopicConfigKeys();
// nullptr if there is no such key.
const TopicConfigKey* FindTopicConfigKey(std::string_view name);
// All broker keys that set the default of `key`, the strongest first.
const std::vector<BrokerSynonym>& BrokerSynonymsOf(const TopicConfigKey& key);

// ERRORS: kInvalidArgument with a sentence that names the key, the value and the allowed values.
absl::Status ValidateTopicConfig(std::string_view name, std::string_view value);
// The same rule for a broker's value. ERRORS: kInvalidArgument that names only the allowed values
// ("a whole number from 1 to 10").
absl::Status ValidateBrokerSynonym(const TopicConfigKey& key, const BrokerSynonym& synonym,
                                   std::string_view value);
// The form in which `value` is stored and shown: without surrounding blanks, also around elements,
// booleans in small letters, each element of a list once.
std::string CanonicalTopicConfig(const TopicConfigKey& key, std::string_view value);
// The same for one topic, which may be a coordinator's.
absl::Status ValidateTopicConfigOf(std::string_view topic, std::string_view name,
                                   std::string_view value);
// Checks each config, and their combination (max.compaction.lag.ms >= min.compaction.lag.ms).
absl::Status ValidateTopicConfigs(const ConfigMap& configs);

// The value of one key for one topic.
struct ResolvedConfig {
  std::string value;
  ConfigSource source = ConfigSource::kDefault;
  std::string source_key;  // the name under which it was found: "log.retention.hours"
};

// `name` is a topic key; `topic` need not exist; `broker`: the broker whose dynamic configs count
// (kNoNode: none); `static_broker` holds server.properties' keys. If several synonyms are set, the
// strongest one counts, converted: for retention.ms these are log.retention.ms, then .minutes, then
// .hours. Values are canonical.
ResolvedConfig ResolveTopicConfigKey(const MetadataImage& image, std::string_view topic,
                                     NodeId broker, const ConfigMap& static_broker,
                                     const TopicConfigKey& key);
// Every place the key is set for this topic, the winner first, the built-in default last.
std::vector<ResolvedConfig> TopicConfigSynonyms(const MetadataImage& image, std::string_view topic,
                                                NodeId broker, const ConfigMap& static_broker,
                                                const TopicConfigKey& key);

// When a record counts as stored: once flushed, or once in the page cache.
enum class Durability : uint8_t { kFlushBeforeAck, kOs };
enum class TopicTimestampType : uint8_t { kCreateTime, kLogAppendTime };

// The keys of one topic that have an effect, parsed. The defaults are the built-in ones.
struct TopicConfig : LogLayout {
  bool cleanup_delete = true;
  bool cleanup_compact = false;
  bool cleanup_paused = false;
  int64_t retention_ms = 604800000;  // -1 = for ever
  int64_t retention_bytes = -1;      // -1 = without limit
  int64_t min_compaction_lag_ms = 0;
  int64_t max_compaction_lag_ms = INT64_MAX;
  int64_t delete_retention_ms = 86400000;
  double min_cleanable_dirty_ratio = 0.5;
  int64_t flush_messages = INT64_MAX;
  int64_t flush_ms = INT64_MAX;
  int32_t max_message_bytes = 1048588;
  int32_t min_insync_replicas = 1;
  bool unclean_leader_election = false;
  std::optional<CompressionCodec> compression;  // nullopt: the producer's
  int32_t compression_gzip_level = -1;
  int32_t compression_lz4_level = 9;
  int32_t compression_zstd_level = 3;
  TopicTimestampType timestamp_type = TopicTimestampType::kCreateTime;
  int64_t timestamp_before_max_ms = INT64_MAX;
  int64_t timestamp_after_max_ms = 3600000;
  Durability durability = Durability::kFlushBeforeAck;
  bool closed = false;
  // "partition:broker" pairs with commas between them, or "*".
  std::string leader_throttled_replicas;
  std::string follower_throttled_replicas;

  bool operator==(const TopicConfig&) const = default;
};

// Resolves every key. A stored value that no longer parses counts as not set.
TopicConfig ResolveTopicConfig(const MetadataImage& image, std::string_view topic, NodeId broker,
                               const ConfigMap& static_broker);

std::string_view ToString(Durability durability);  // "flush-before-ack" or "os"

}  // namespace quorate
