#include "metadata/config/topic_config_keys.h"

#include <algorithm>
#include <string>
#include <utility>

namespace quorate {
namespace {

using enum ConfigType;

constexpr std::string_view kNoTiers = "there is no tiered storage: all segments are local";
constexpr std::string_view kNoShareGroups = "share groups have no dead-letter topics";

constexpr WordField<TopicConfig> kCleanupPolicyField = {
    kList,
    [](const TopicConfig& config) {
      std::string policy = config.cleanup_compact ? "compact" : "";
      if (config.cleanup_delete) policy += policy.empty() ? "delete" : ",delete";
      return policy;
    },
    [](std::string_view value, TopicConfig* config) {
      config->cleanup_delete = value.find("delete") != std::string_view::npos;
      config->cleanup_compact = value.find("compact") != std::string_view::npos;
    }};

template <std::string TopicConfig::*kField>
constexpr WordField<TopicConfig> kListIn = {
    kList, [](const TopicConfig& config) { return config.*kField; },
    [](std::string_view value, TopicConfig* config) { config->*kField = value; }};

constexpr std::pair<std::string_view, CompressionCodec> kCodecs[] = {
    {"uncompressed", CompressionCodec::kNone}, {"zstd", CompressionCodec::kZstd},
    {"lz4", CompressionCodec::kLz4},           {"snappy", CompressionCodec::kSnappy},
    {"gzip", CompressionCodec::kGzip},
};

constexpr WordField<TopicConfig> kCompressionType = {
    kString,
    [](const TopicConfig& config) -> std::string {
      for (const auto& [word, codec] : kCodecs) {
        if (codec == config.compression) return std::string(word);
      }
      return "producer";
    },
    [](std::string_view value, TopicConfig* config) {
      config->compression.reset();
      for (const auto& [word, codec] : kCodecs) {
        if (word == value) config->compression = codec;
      }
    }};

constexpr WordField<TopicConfig> kTimestampType = {
    kString,
    [](const TopicConfig& config) -> std::string {
      const bool append = config.timestamp_type == TopicTimestampType::kLogAppendTime;
      return append ? "LogAppendTime" : "CreateTime";
    },
    [](std::string_view value, TopicConfig* config) {
      config->timestamp_type = value == "LogAppendTime" ? TopicTimestampType::kLogAppendTime
                                                        : TopicTimestampType::kCreateTime;
    }};

constexpr WordField<TopicConfig> kDurability = {
    kString, [](const TopicConfig& config) { return std::string(ToString(config.durability)); },
    [](std::string_view value, TopicConfig* config) {
      config->durability = value == "os" ? Durability::kOs : Durability::kFlushBeforeAck;
    }};

constexpr TopicSetting kSettings[] = {
    {.name = "cleanup.policy",
     .broker_key = "log.cleanup.policy",
     .text = "What happens to old data: 'delete' drops whole segments by age and size, 'compact' "
             "keeps the last record of each key; both may be given; without any, all data stays.",
     .field = kCleanupPolicyField,
     .words = "compact,delete",
     .may_be_empty = true},
    {"compression.gzip.level", "compression.gzip.level",
     "Level used when the server itself compresses with gzip; -1 is the library's default.",
     &TopicConfig::compression_gzip_level, -1, 9},
    {"compression.lz4.level", "compression.lz4.level",
     "Level used when the server itself compresses with lz4.", &TopicConfig::compression_lz4_level,
     1, 17},
    {.name = "compression.type",
     .broker_key = "compression.type",
     .text = "Codec of stored batches; 'producer' keeps what the producer chose.",
     .field = kCompressionType,
     .words = "uncompressed,zstd,lz4,snappy,gzip,producer"},
    {"compression.zstd.level", "compression.zstd.level",
     "Level used when the server itself compresses with zstd.",
     &TopicConfig::compression_zstd_level, -131072, 22},
    {"delete.retention.ms", "log.cleaner.delete.retention.ms",
     "How long a deletion marker stays readable in a compacted topic.",
     &TopicConfig::delete_retention_ms},
    {.name = "errors.deadletterqueue.group.enable",
     .text = "Whether share groups may put records here that nobody could process.",
     .idle = {kNoShareGroups, kBoolean, "false"}},
    {.name = "file.delete.delay.ms",
     .broker_key = "log.segment.delete.delay.ms",
     .text = "How long the files of a dropped segment stay on disk.",
     .idle = {"the files of a dropped segment are deleted at once", kLong, "60000"}},
    {"flush.messages", "log.flush.interval.messages",
     "Records after which a flush to disk is forced (durability level 'os').",
     &TopicConfig::flush_messages, 1},
    {"flush.ms", "log.flush.interval.ms",
     "Time after which a flush to disk is forced (durability level 'os').", &TopicConfig::flush_ms},
    {.name = "follower.replication.throttled.replicas",
     .text = "Replicas whose replication is throttled on the follower: 'partition:broker' pairs, "
             "or '*'.",
     .field = kListIn<&TopicConfig::follower_throttled_replicas>,
     .throttled = true},
    {"index.interval.bytes", "log.index.interval.bytes",
     "Bytes of log between two entries of the offset index.", &TopicConfig::index_interval_bytes},
    {.name = "leader.replication.throttled.replicas",
     .text =
         "Replicas whose replication is throttled on the leader: 'partition:broker' pairs, or '*'.",
     .field = kListIn<&TopicConfig::leader_throttled_replicas>,
     .throttled = true},
    {.name = "local.retention.bytes",
     .broker_key = "log.local.retention.bytes",
     .text = "Size of the local part of a tiered partition; -2 is retention.bytes.",
     .min = -2,
     .idle = {kNoTiers, kLong, "-2"}},
    {.name = "local.retention.ms",
     .broker_key = "log.local.retention.ms",
     .text = "Age of the local part of a tiered partition; -2 is retention.ms.",
     .min = -2,
     .idle = {kNoTiers, kLong, "-2"}},
    {"max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms",
     "Longest time a record may stay uncompacted in a compacted topic.",
     &TopicConfig::max_compaction_lag_ms, 1},
    {.name = "max.decompressed.message.bytes",
     .broker_key = "max.decompressed.message.bytes",
     .text = "Largest size of a record once it is decompressed.",
     .min = 1,
     .max = 2147483639,
     .idle = {"records are decompressed piece by piece, whatever their size", kInt, "2147483639"}},
    {"max.message.bytes", "message.max.bytes",
     "Largest record batch accepted, in bytes as sent (compressed if it is).",
     &TopicConfig::max_message_bytes},
    {"message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms",
     "How far a record's timestamp may lie after the broker's clock.",
     &TopicConfig::timestamp_after_max_ms},
    {"message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms",
     "How far a record's timestamp may lie before the broker's clock.",
     &TopicConfig::timestamp_before_max_ms},
    {.name = "message.timestamp.type",
     .broker_key = "log.message.timestamp.type",
     .text = "Whose time a record carries: the producer's or that of the append.",
     .field = kTimestampType,
     .words = "CreateTime,LogAppendTime"},
    {"min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio",
     "Share of a log that must be uncompacted before it is compacted.",
     &TopicConfig::min_cleanable_dirty_ratio, 0, 1},
    {"min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms",
     "Shortest time a record stays uncompacted in a compacted topic.",
     &TopicConfig::min_compaction_lag_ms},
    {"min.insync.replicas", "min.insync.replicas",
     "In-sync replicas without which a write with acks=all is refused and no record becomes "
     "committed.",
     &TopicConfig::min_insync_replicas, 1},
    {.name = "preallocate",
     .broker_key = "log.preallocate",
     .text = "Whether a new segment reserves its full size on disk at once.",
     .idle = {"a segment reserves a little room past its end, at any value", kBoolean, "false"}},
    {"quorate.cleanup.paused", "quorate.default.cleanup.paused",
     "Whether retention and compaction are paused, so that they remove no record. A rescue of the "
     "quorum sets it for all brokers.",
     &TopicConfig::cleanup_paused},
    {"quorate.closed", "",
     "Whether the topic takes no records from clients: one that made way for a deleted topic of "
     "its name, which is back.",
     &TopicConfig::closed},
    {.name = "quorate.durability",
     .broker_key = "quorate.default.durability",
     .text = "When a record counts as stored: 'flush-before-ack' once it is flushed to the disks "
             "of the in-sync replicas, 'os' once it is in their page caches.",
     .field = kDurability,
     .words = "flush-before-ack,os"},
    {.name = "remote.copy.lag.bytes",
     .broker_key = "log.remote.copy.lag.bytes",
     .text = "Bytes that a segment lies behind the newest before it is copied to remote storage.",
     .min = -1,
     .idle = {kNoTiers, kLong, "-1"}},
    {.name = "remote.copy.lag.ms",
     .broker_key = "log.remote.copy.lag.ms",
     .text = "Age of a segment before it is copied to remote storage.",
     .min = -1,
     .idle = {kNoTiers, kLong, "0"}},
    {.name = "remote.log.copy.disable",
     .text = "Whether a tiered topic stops copying to remote storage.",
     .idle = {kNoTiers, kBoolean, "false"}},
    {.name = "remote.log.delete.on.disable",
     .text = "Whether remote data goes when remote storage is switched off.",
     .idle = {kNoTiers, kBoolean, "false"}},
    {.name = "remote.storage.enable",
     .text = "Whether old segments move to remote storage; only false is possible.",
     .refused = "true",
     .idle = {kNoTiers, kBoolean, "false"}},
    {"retention.bytes", "log.retention.bytes",
     "Size of a partition above which old segments are dropped; -1 is no limit.",
     &TopicConfig::retention_bytes, -1},
    {"retention.ms", "log.retention.ms", "Age above which segments are dropped; -1 is no limit.",
     &TopicConfig::retention_ms, -1},
    {"segment.bytes", "log.segment.bytes", "Size at which a new segment is begun.",
     &TopicConfig::segment_bytes, 1048576},
    {"segment.index.bytes", "log.index.size.max.bytes", "Largest size of a segment's index.",
     &TopicConfig::index_max_bytes, 4},
    {"segment.jitter.ms", "log.roll.jitter.ms",
     "Largest random time taken off segment.ms, so that segments are not begun all at once.",
     &TopicConfig::segment_jitter_ms},
    {"segment.ms", "log.roll.ms",
     "Age at which a new segment is begun even if the old one is not full.",
     &TopicConfig::segment_ms, 1},
    {"unclean.leader.election.enable", "unclean.leader.election.enable",
     "Whether a replica that may lack committed records can be elected when no other is left.",
     &TopicConfig::unclean_leader_election},
};

constexpr int64_t kMinuteMs = 60000;
constexpr int64_t kHourMs = 3600000;

// Kafka has several broker keys for some topic keys; the strongest comes first. `value`: the
// setting's default.
std::vector<BrokerSynonym> SynonymsOf(const TopicSetting& setting, std::string_view value) {
  const std::string_view name = setting.name;
  if (name == "retention.ms") {
    return {{"log.retention.ms"},
            {"log.retention.minutes", kMinuteMs},
            {"log.retention.hours", kHourMs, "168"}};
  }
  if (name == "segment.ms") return {{"log.roll.ms"}, {"log.roll.hours", kHourMs, "168"}};
  if (name == "segment.jitter.ms") {
    return {{"log.roll.jitter.ms"}, {"log.roll.jitter.hours", kHourMs, "0"}};
  }
  if (name == "flush.ms") {
    return {{"log.flush.interval.ms"}, {"log.flush.scheduler.interval.ms", 1, value}};
  }
  if (setting.broker_key.empty()) return {};
  return {{setting.broker_key, 1, value}};
}

}  // namespace

TopicConfigRule::TopicConfigRule(const TopicSetting& setting) : TopicSetting(setting) {
  const bool is_idle = !idle.why.empty();
  key.name = name;
  key.type = is_idle ? idle.type : TypeOf(field);
  key.default_value = is_idle ? std::string(idle.default_value) : TextIn(field, TopicConfig());
  key.broker_synonym = broker_key;
  key.documentation = text;
  key.without_effect = idle.why;
  if (key.type == kInt) max = std::min<int64_t>(max, INT32_MAX);
}

const std::vector<TopicConfigRule>& TopicConfigRules() {
  static const auto* rules = [] {
    auto* const made = new std::vector<TopicConfigRule>(std::begin(kSettings), std::end(kSettings));
    std::ranges::sort(*made, {}, &TopicConfigRule::name);  // wherever a row stands
    // They refer to the defaults, which do not move any more.
    for (TopicConfigRule& rule : *made) rule.synonyms = SynonymsOf(rule, rule.key.default_value);
    return made;
  }();
  return *rules;
}

const TopicConfigRule* FindTopicConfigRule(std::string_view name) {
  const auto& rules = TopicConfigRules();
  auto it = std::lower_bound(
      rules.begin(), rules.end(), name,
      [](const TopicConfigRule& rule, std::string_view key) { return rule.name < key; });
  return it != rules.end() && it->name == name ? &*it : nullptr;
}

}  // namespace quorate
