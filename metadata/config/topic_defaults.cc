#include "metadata/config/topic_defaults.h"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "metadata/config/topic_config.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {
namespace {

ResolvedConfig CommonDefault(const MetadataImage& image, const ConfigMap& file,
                             const TopicConfigKey& key) {
  std::map<std::string, ResolvedConfig> by_value;
  for (const auto& [id, broker] : image.brokers()) {
    const ResolvedConfig found = ResolveTopicConfigKey(image, "", id, file, key);
    by_value[found.value] = found;
  }
  if (by_value.empty() || (by_value.size() > 1 && !key.name.starts_with("retention.")))
    return ResolveTopicConfigKey(image, "", kNoNode, file, key);
  const auto length = [](const auto& one) {
    uint64_t value = 0;
    return absl::SimpleAtoi(one.first, &value) ? value : UINT64_MAX;  // -1
  };
  return std::ranges::max_element(by_value, {}, length)->second;
}

}  // namespace

std::vector<std::string> TopicDefaultRecords(const MetadataImage& image, const ConfigMap& file) {
  std::vector<std::string> records;
  for (const TopicConfigKey& key : TopicConfigKeys()) {
    const ResolvedConfig found = CommonDefault(image, file, key);
    if (found.source != ConfigSource::kStaticBroker && found.source != ConfigSource::kDynamicBroker)
      continue;
    if (!key.without_effect.empty()) continue;
    pb::MetadataRecord record;
    record.mutable_config()->set_resource_type(pb::ConfigRecord::BROKER);
    record.mutable_config()->set_name(std::string(key.broker_synonym));
    record.mutable_config()->set_value(found.value);
    records.push_back(record.SerializeAsString());
  }
  return records;
}

}  // namespace quorate
