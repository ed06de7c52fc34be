#include "diagnosis/setting_origin.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/suggestion.h"
#include "base/status_macros.h"
#include "history/moment.h"
#include "history/past_answers.h"
#include "history/record_subject.h"
#include "history/state_path.h"
#include "metadata/cause.h"
#include "metadata/config/topic_config.h"

namespace quorate {
namespace {

constexpr char kCreation[] = "CreateTopics";  // trigger of a cause

// What the brokers' files make of a setting. The metadata has that of one key alone.
std::string OfBrokers(const MetadataImage& image, std::string_view key, const std::string& unset) {
  if (key != "min.insync.replicas") return unset + ", or as in server.properties";
  int32_t least = INT32_MAX;
  for (const auto& [id, broker] : image.brokers())
    least = std::min(least, broker.min_insync_replicas);
  return least == INT32_MAX || least < 1 ? unset : std::to_string(least);
}

}  // namespace

Facts SettingOrigin::ToFacts() const {
  Facts facts = {{"key", key}, {"value", value}};
  if (time == 0) return facts;
  facts.merge(Facts{{"value_before", before},
                    {"set_time_ms", time},
                    {"set_by", who},
                    {"was_changed", !is_from_creation},
                    {"set_at_creation", is_from_creation && is_of_topic}});
  return facts;
}

absl::StatusOr<std::optional<SettingOrigin>> OriginOf(MetadataPast* past,
                                                      const MetadataImage& image,
                                                      const std::string& topic,
                                                      std::string_view key) {
  const TopicConfigKey* const known = FindTopicConfigKey(key);
  const std::vector<ResolvedConfig> values = TopicConfigSynonyms(image, topic, kNoNode, {}, *known);
  const ResolvedConfig& now = values.front();
  const bool of_topic = now.source == ConfigSource::kTopic;
  if (!of_topic && now.source != ConfigSource::kDynamicDefaultBroker) return std::nullopt;
  const StatePath path =
      of_topic ? StatePath({"configs", "topics", topic, std::string(key)})
               : StatePath({"configs", "brokers", std::string(kDefaultConfigs), now.source_key});
  Q_ASSIGN_OR_RETURN(const auto decisions, DecisionsOn(past, path, 1));
  if (decisions.empty()) return std::nullopt;  // before all that the log tells
  const PastDecision& decision = decisions.front();
  SettingOrigin origin;
  origin.key = key;
  origin.value = now.value;
  origin.before = values[1].source == ConfigSource::kDefault
                      ? OfBrokers(image, key, values[1].value)
                      : values[1].value;
  origin.time = decision.batch->append_time;
  origin.is_of_topic = of_topic;
  bool had_value = false;
  for (const PartChange& change : decision.changes) {
    if (change.path == path && change.fields.front().before) {
      had_value = true;
      origin.before = ToString(*change.fields.front().before);
    }
  }
  const absl::StatusOr<Cause> cause = DecodeCause(decision.batch->cause);
  if (cause.ok() && cause->principal.empty()) {  // Apache Kafka, which has no undo
    // Of the topic, or of the cluster.
    origin.is_from_creation =
        std::ranges::any_of(decision.batch->records, [](const std::string& record) {
          const auto type = SubjectOf(record).type;
          return type == pb::MetadataRecord::kTopic || type == pb::MetadataRecord::kFeatureLevel;
        });
    had_value |= !of_topic && key == "min.insync.replicas";  // With ELR, it cannot be removed.
    const Remedy remove = of_topic ? Remedy::kDeleteSetting : Remedy::kUnsetDefault;
    const Remedy restore = of_topic ? Remedy::kRestoreSetting : Remedy::kRestoreDefault;
    origin.undo = {had_value ? restore : remove,
                   {{"topic", topic},
                    {"key", of_topic ? origin.key : now.source_key},
                    {"value", origin.before}}};
    return origin;
  }
  if (cause.ok()) origin.who = WhoInShort(*cause);
  // To take a creation back would delete the topic.
  const bool with_topic = cause.ok() && cause->trigger == kCreation;
  origin.is_from_creation = with_topic;
  origin.undo =
      with_topic ? RemedyStep{Remedy::kDeleteSetting, {{"topic", topic}, {"key", key}}}
                 : RemedyStep{Remedy::kUndoSetting, {{"record", decision.records.front().value()}}};
  return origin;
}

}  // namespace quorate
