#include "metadata/config/config_table.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/edit_distance.h"

namespace quorate {
namespace {

ConfigKey TopicDefault(const TopicConfigKey& topic, const BrokerSynonym& synonym) {
  ConfigKey key{.name = synonym.name, .type = topic.type};
  // Apache Kafka counts hours and minutes by smaller numbers.
  if (synonym.unit != 1) key.type = ConfigType::kInt;
  key.default_value = synonym.default_value;
  key.text = topic.without_effect.empty() ? topic.documentation : topic.without_effect;
  key.use = topic.without_effect.empty() ? ConfigUse::kServed : ConfigUse::kWithoutEffect;
  key.is_dynamic = synonym.name == topic.broker_synonym;
  key.topic = &topic;
  key.synonym = synonym;
  return key;
}

// The names that `key` goes by: its own, then those that count if that is not set.
std::vector<BrokerSynonym> NamesOf(const ConfigKey& key) {
  std::vector<BrokerSynonym> names = {{key.name, 1, key.default_value}};
  if (key.topic == nullptr) return names;
  const std::vector<BrokerSynonym>& all = BrokerSynonymsOf(*key.topic);
  const auto own = std::find_if(all.begin(), all.end(), [&key](const BrokerSynonym& synonym) {
    return synonym.name == key.name;
  });
  names.insert(names.end(), own + 1, all.end());
  return names;
}

}  // namespace

ConfigTable::ConfigTable(std::vector<ConfigKey> others) : keys_(std::move(others)) {
  for (const TopicConfigKey& topic : TopicConfigKeys()) {
    for (const BrokerSynonym& synonym : BrokerSynonymsOf(topic)) {
      keys_.push_back(TopicDefault(topic, synonym));
    }
  }
  std::sort(keys_.begin(), keys_.end(),
            [](const ConfigKey& a, const ConfigKey& b) { return a.name < b.name; });
  for (size_t i = 1; i < keys_.size(); ++i) QCHECK_NE(keys_[i - 1].name, keys_[i].name);
}

const ConfigTable& ConfigTable::OfTopics() {
  static const auto* const table = new ConfigTable({});
  return *table;
}

const ConfigKey* ConfigTable::Find(std::string_view name) const {
  const auto it =
      std::lower_bound(keys_.begin(), keys_.end(), name,
                       [](const ConfigKey& key, std::string_view n) { return key.name < n; });
  return it != keys_.end() && it->name == name ? &*it : nullptr;
}

std::optional<std::string_view> ConfigTable::Nearest(std::string_view name) const {
  constexpr size_t kMostMisspelt = 12;  // what differs in more is another word
  std::optional<std::string_view> nearest;
  size_t best = std::min<size_t>(name.size() / 3 + 1, kMostMisspelt);
  for (const ConfigKey& key : keys_) {
    const size_t distance = EditDistance(name, key.name, best);
    if (distance < best) {
      best = distance;
      nearest = key.name;
    }
  }
  return nearest;
}

std::vector<ResolvedConfig> ConfigSynonyms(const MetadataImage& image, NodeId broker,
                                           const ConfigMap& file, const ConfigKey& key) {
  std::vector<ResolvedConfig> places;
  const std::vector<BrokerSynonym> names = NamesOf(key);
  const auto add = [&](const ConfigMap* configs, ConfigSource source) {
    if (configs == nullptr) return;
    for (const BrokerSynonym& one : names) {
      const auto found = configs->find(one.name);
      if (found != configs->end()) places.push_back({found->second, source, found->first});
    }
  };
  if (broker != kNoNode) {
    add(image.FindConfigs(ConfigResourceType::kBroker, std::to_string(broker.value())),
        ConfigSource::kDynamicBroker);
  }
  add(image.FindConfigs(ConfigResourceType::kBroker, ""), ConfigSource::kDynamicDefaultBroker);
  add(&file, ConfigSource::kStaticBroker);
  for (const BrokerSynonym& one : names) {
    if (one.default_value.empty()) continue;
    places.push_back(
        {std::string(one.default_value), ConfigSource::kDefault, std::string(one.name)});
  }
  // What stands before counts for another setting.
  const auto own = std::find_if(places.begin(), places.end(), [&key](const ResolvedConfig& place) {
    return place.source_key == key.name;
  });
  places.erase(places.begin(), own);
  return places;
}

}  // namespace quorate
