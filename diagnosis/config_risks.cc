#include "diagnosis/config_risks.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "admin/topics.h"
#include "base/status_macros.h"
#include "diagnosis/topic_stakes.h"
#include "metadata/config/config_text.h"
#include "metadata/config/topic_config.h"
#include "metadata/internal_topics.h"

namespace quorate {
namespace {

// The effective value of a topic's `config` once `edits` are applied to `source`.
std::string ValueAfterEdits(const DescribedConfig& config, ConfigSource source,
                            const std::vector<ConfigEdit>& edits) {
  const TopicConfigKey* const key = FindTopicConfigKey(config.name);
  if (key == nullptr) return config.value.value_or("");
  // The strongest source comes first. Brokers list the synonyms in the unit of the topic's config.
  std::map<ConfigSource, std::string> values;
  for (const auto& one : config.synonyms) {
    if (one.value) values.emplace(static_cast<ConfigSource>(one.source), *one.value);
  }
  for (const ConfigEdit& edit : edits) {
    if (edit.key != (source == ConfigSource::kTopic ? key->name : key->broker_synonym)) continue;
    values.erase(source);
    if (edit.value) values[source] = *edit.value;
  }
  return values.empty() ? key->default_value : values.begin()->second;
}

absl::Status AddRisksOfTopic(BrokerClients& clients, const TopicMetadata& topic,
                             const ConfigEdits::value_type& change, std::vector<std::string>* lines,
                             Gaps* gaps) {
  const auto& [type, owner] = change.first;
  const ConfigSource source = type == kTopicResource ? ConfigSource::kTopic
                              : owner.empty()        ? ConfigSource::kDynamicDefaultBroker
                                                     : ConfigSource::kDynamicBroker;
  const auto broker = static_cast<int32_t>(
      source == ConfigSource::kDynamicBroker ? ParseInteger(owner).value_or(-1) : -1);
  const std::string name = topic.name.value_or("");
  std::vector<PartitionName> partitions;
  for (const auto& one : topic.partitions) {
    if (broker < 0 || std::ranges::count(one.replica_nodes, broker) > 0)
      partitions.emplace_back(name, one.partition_index);
  }
  if (partitions.empty()) return absl::OkStatus();
  const std::vector<std::string> keys = {"cleanup.policy", "retention.bytes", "retention.ms"};
  Q_ASSIGN_OR_RETURN(const auto configs,
                     clients.brokers().contains(broker)
                         ? DescribeConfigs(clients.At(broker), kTopicResource, name, keys)
                         : DescribeConfigs(clients, kTopicResource, name, keys));
  std::map<std::string, std::string> now, wanted;
  for (const DescribedConfig& config : configs) {
    now[config.name] = config.value.value_or("");
    wanted[config.name] = ValueAfterEdits(config, source, change.second);
  }
  if (!absl::StrContains(now["cleanup.policy"], "compact") &&
      absl::StrContains(wanted["cleanup.policy"], "compact"))
    lines->push_back(name + " keeps only the last record of each key, and none without a key");
  const KeepRules before = KeepRules::Of(now), after = KeepRules::Of(wanted);
  if (!after.KeepLessThan(before)) return absl::OkStatus();
  lines->push_back(
      absl::StrFormat("%s keeps records: %s (before: %s)", name, after.Text(), before.Text()));
  Q_ASSIGN_OR_RETURN(const Excess excess,
                     ExcessOf(clients, partitions, before, after, clients.clock().WallNow()));
  AddGaps(excess.missing, gaps);
  if (excess.any()) lines->back() += "; " + excess.Text();
  return absl::OkStatus();
}

}  // namespace

Partial<std::vector<std::string>> RecordsAtRisk(BrokerClients& clients, const ConfigEdits& edits) {
  const auto may_delete = [](const ConfigEdit& edit) {
    return absl::StrContains(edit.key, "retention.") || edit.key.ends_with("cleanup.policy");
  };
  std::vector<std::string> lines;
  Gaps gaps;
  for (const auto& change : edits) {
    if (std::ranges::none_of(change.second, may_delete)) continue;
    const auto& [type, owner] = change.first;
    const auto metadata =
        type == kTopicResource ? MetadataOf(clients, {owner}) : MetadataOfAll(clients);
    if (!metadata.ok()) {
      gaps.push_back("records at risk: " + std::string(metadata.status().message()));
      continue;
    }
    for (const TopicMetadata& topic : metadata->topics) {
      const std::string name = topic.name.value_or("");
      if (HoldsCoordinatorState(name)) continue;
      absl::Status status = CheckAnswer(topic);
      if (status.ok()) status = AddRisksOfTopic(clients, topic, change, &lines, &gaps);
      if (!status.ok())
        gaps.push_back(absl::StrFormat("records at risk in %s: %s", name, status.message()));
    }
  }
  return {std::move(lines), std::move(gaps)};
}

}  // namespace quorate
