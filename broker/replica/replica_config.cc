#include "broker/replica/replica_config.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "metadata/config/topic_config.h"
#include "storage/zeros_ahead.h"

namespace quorate {
namespace {

IntakeRules IntakeRulesOf(const TopicConfig& topic) {
  IntakeRules rules;
  rules.keyed = topic.cleanup_compact;
  rules.max_batch_bytes = topic.max_message_bytes;
  rules.before_max_ms = topic.timestamp_before_max_ms;
  rules.after_max_ms = topic.timestamp_after_max_ms;
  rules.log_append_time = topic.timestamp_type == TopicTimestampType::kLogAppendTime;
  rules.codec = topic.compression;
  if (rules.codec == CompressionCodec::kGzip) rules.level = topic.compression_gzip_level;
  if (rules.codec == CompressionCodec::kLz4) rules.level = topic.compression_lz4_level;
  if (rules.codec == CompressionCodec::kZstd) rules.level = topic.compression_zstd_level;
  return rules;
}

}  // namespace

ThrottledPartitions::ThrottledPartitions(std::string_view list, NodeId broker) : all_(list == "*") {
  std::set<int64_t> some;
  for (const absl::string_view pair : absl::StrSplit(std::string(list), ',')) {
    const std::pair<absl::string_view, absl::string_view> parts = absl::StrSplit(pair, ':');
    int64_t partition = 0;
    int64_t named = 0;
    if (absl::SimpleAtoi(parts.first, &partition) && absl::SimpleAtoi(parts.second, &named) &&
        named == broker.value()) {
      some.insert(partition);
    }
  }
  if (!some.empty()) some_ = std::make_shared<const std::set<int64_t>>(std::move(some));
}

ReplicaConfig ResolveReplicaConfig(const MetadataImage& image, std::string_view topic,
                                   NodeId broker, const ConfigMap& static_config,
                                   int64_t preallocate_bytes) {
  const TopicConfig from = ResolveTopicConfig(image, topic, broker, static_config);
  ReplicaConfig config;
  static_cast<LogLayout&>(config.log) = from;
  config.log.preallocate_bytes = preallocate_bytes;
  config.log.flush_mark = true;
  config.log.max_batch_bytes = from.max_message_bytes;
  config.deletes = from.cleanup_delete;
  if (from.cleanup_delete) {
    config.retention_ms = from.retention_ms;
    config.retention_bytes = from.retention_bytes;
  }
  if (from.cleanup_compact) {
    config.compaction.emplace();
    config.compaction->min_lag_ms = from.min_compaction_lag_ms;
    config.compaction->max_lag_ms = from.max_compaction_lag_ms;
    config.compaction->delete_retention_ms = from.delete_retention_ms;
    config.compaction->min_dirty_ratio = from.min_cleanable_dirty_ratio;
    // Only what is sealed is compacted.
    config.log.segment_ms = std::min(config.log.segment_ms, from.max_compaction_lag_ms);
  }
  config.cleanup_paused = from.cleanup_paused;
  config.closed = from.closed;
  config.min_isr = from.min_insync_replicas;
  config.flush_before_ack = from.durability == Durability::kFlushBeforeAck;
  // A flush after each write would take the zeros to the disk too.
  if (!config.flush_before_ack) config.log.zero_block_bytes = ZerosAhead::kLargestBlock;
  config.flush_messages = from.flush_messages;
  config.flush_ms = from.flush_ms;
  config.intake = IntakeRulesOf(from);
  config.throttled_as_leader = ThrottledPartitions(from.leader_throttled_replicas, broker);
  config.throttled_as_follower = ThrottledPartitions(from.follower_throttled_replicas, broker);
  return config;
}

}  // namespace quorate
