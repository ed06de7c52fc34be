#include "diagnosis/setting_origin.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/suggestion.h"
#include "base/status_macros.h"
#include "history/moment.h"
#include "history/past_answers.h"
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

std::string SettingOrigin::Text() const {
  return absl::StrFormat("%s=%s (before: %s), set at %s by %s", key, value, before, TimeText(time),
                         who);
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
  for (const PartChange& change : decision.changes) {
    if (change.path == path && change.fields.front().before) {
      origin.before = ToString(*change.fields.front().before);
    }
  }
  const absl::StatusOr<Cause> cause = DecodeCause(decision.batch->cause);
  if (cause.ok()) origin.who = WhoInShort(*cause);
  // To take a creation back would delete the topic.
  const bool with_topic = cause.ok() && cause->trigger == kCreation;
  origin.is_from_creation = with_topic;
  origin.undo = with_topic
                    ? Suggestion("topic alter {topic} --delete-config {key}", topic, key).text()
                    : Suggestion("metadata undo {n}", decision.records.front().value()).text();
  return origin;
}

}  // namespace quorate
