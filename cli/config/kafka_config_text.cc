#include "cli/config/kafka_config_text.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "metadata/config/topic_config.h"
#include "node/config/config_keys.h"

namespace quorate {
namespace {

std::string_view KafkaSource(int8_t source) {
  switch (static_cast<ConfigSource>(source)) {
    case ConfigSource::kTopic:
      return "DYNAMIC_TOPIC_CONFIG";
    case ConfigSource::kDynamicBroker:
      return "DYNAMIC_BROKER_CONFIG";
    case ConfigSource::kDynamicDefaultBroker:
      return "DYNAMIC_DEFAULT_BROKER_CONFIG";
    case ConfigSource::kGroup:
      return "DYNAMIC_GROUP_CONFIG";
    case ConfigSource::kStaticBroker:
      return "STATIC_BROKER_CONFIG";
    case ConfigSource::kDefault:
      return "DEFAULT_CONFIG";
  }
  return "UNKNOWN";
}

// At `delimiter`, but not within [brackets].
std::vector<std::string> SplitOutside(std::string_view text, char delimiter) {
  std::vector<std::string> parts(1);
  bool is_inside = false;
  for (const char c : text) {
    if (c == '[') is_inside = true;
    if (c == ']') is_inside = false;
    if (c == delimiter && !is_inside) {
      parts.emplace_back();
    } else {
      parts.back() += c;
    }
  }
  return parts;
}

}  // namespace

std::string KafkaConfigsText(std::string_view of, DescribedSettings configs, bool all) {
  std::sort(configs.begin(), configs.end(),
            [](const auto& a, const auto& b) { return a.name < b.name; });
  std::string text = of.empty()
                         ? "Default configs for brokers in the cluster are:\n"
                         : absl::StrFormat("%s configs for %s are:\n", all ? "All" : "Dynamic", of);
  for (const auto& config : configs) {
    std::vector<std::string> synonyms;
    for (const auto& synonym : config.synonyms) {
      synonyms.push_back(absl::StrFormat("%s:%s=%s", KafkaSource(synonym.source), synonym.name,
                                         synonym.value.value_or("null")));
    }
    absl::StrAppendFormat(&text, "  %s=%s sensitive=%s synonyms={%s}\n", config.name,
                          config.value.value_or("null"), config.is_sensitive ? "true" : "false",
                          absl::StrJoin(synonyms, ", "));
  }
  return text;
}

absl::StatusOr<std::vector<std::pair<std::string, std::string>>> ParseAddConfig(
    std::string_view text) {
  std::vector<std::pair<std::string, std::string>> configs;
  for (const std::string& entry : SplitOutside(text, ',')) {
    std::vector<std::string> parts = SplitOutside(entry, '=');
    if (parts.size() != 2) {
      return absl::InvalidArgumentError(
          "Invalid entity config: all configs to be added must be in the format \"key=val\" or  "
          "\"key=[val1,val2]\" to group values which contain commas.");
    }
    const size_t brackets = std::erase_if(parts[1], [](char c) { return c == '[' || c == ']'; });
    if (brackets > 2 && TrimBlanks(parts[0]).starts_with("SCRAM-"))
      return absl::InvalidArgumentError(
          "--add-config would drop the square brackets of this password; use `quorate user set`");
    configs.emplace_back(TrimBlanks(parts[0]), TrimBlanks(parts[1]));
  }
  return configs;
}

}  // namespace quorate
