#include "metadata/config/topic_config.h"

#include <algorithm>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "metadata/config/config_text.h"
#include "metadata/config/topic_config_keys.h"
#include "metadata/internal_topics.h"

namespace quorate {
namespace {

std::string Lower(std::string_view text) {
  return absl::AsciiStrToLower(absl::string_view(text.data(), text.size()));
}

// The elements between commas, without blanks around them; "a,,b" has an empty one.
std::vector<std::string_view> Elements(std::string_view text) {
  std::vector<std::string_view> out;
  if (TrimBlanks(text).empty()) return out;
  while (true) {
    const size_t comma = text.find(',');
    out.push_back(TrimBlanks(text.substr(0, comma)));
    if (comma == std::string_view::npos) return out;
    text.remove_prefix(comma + 1);
  }
}

// People put blanks around a number, and around each of a pair.
std::optional<int64_t> Integer(std::string_view text) { return ParseInteger(TrimBlanks(text)); }

std::optional<double> ParseDouble(std::string_view text) {
  double value = 0;
  if (!absl::SimpleAtod(absl::string_view(text.data(), text.size()), &value)) return {};
  return value;
}

std::optional<bool> ParseBool(std::string_view text) {
  const std::string lower = Lower(TrimBlanks(text));
  if (lower == "true") return true;
  if (lower == "false") return false;
  return {};
}

bool IsAllowed(const TopicConfigRule& rule, std::string_view value) {
  const std::vector<std::string_view> words = Elements(rule.words);
  return std::find(words.begin(), words.end(), value) != words.end();
}

bool IsThrottledReplica(std::string_view element) {
  const size_t colon = element.find(':');
  return colon != std::string_view::npos && Integer(element.substr(0, colon)) &&
         Integer(element.substr(colon + 1));
}

bool IsListValid(const TopicConfigRule& rule, std::string_view value) {
  const std::vector<std::string_view> elements = Elements(value);
  if (rule.throttled) {
    if (elements.size() == 1 && elements[0] == "*") return true;
    return std::all_of(elements.begin(), elements.end(), [](std::string_view element) {
      return element.empty() || IsThrottledReplica(element);
    });
  }
  if (elements.empty()) return rule.may_be_empty;
  return std::all_of(elements.begin(), elements.end(),
                     [&rule](std::string_view element) { return IsAllowed(rule, element); });
}

bool IsValid(const TopicConfigRule& rule, std::string_view value) {
  switch (rule.key.type) {
    case ConfigType::kBoolean:
      return ParseBool(value).has_value() &&
             (rule.refused.empty() || Lower(TrimBlanks(value)) != rule.refused);
    case ConfigType::kString:
      return IsAllowed(rule, TrimBlanks(value));
    case ConfigType::kList:
      return IsListValid(rule, value);
    case ConfigType::kDouble: {
      const auto number = ParseDouble(value);
      return number && *number >= static_cast<double>(rule.min) &&
             *number <= static_cast<double>(rule.max);
    }
    case ConfigType::kInt:
    case ConfigType::kShort:
    case ConfigType::kLong: {
      const auto number = Integer(value);
      return number && *number >= rule.min && *number <= rule.max &&
             !(*number == 0 && rule.key.name == "compression.gzip.level");
    }
    case ConfigType::kClass:
    case ConfigType::kPassword:
      break;
  }
  return false;
}

std::string Joined(const std::vector<std::string_view>& words) {
  std::string out;
  for (std::string_view word : words) {
    if (!out.empty()) out += ", ";
    out += word;
  }
  return out;
}

// What a value of `unit` times the topic's may be.
std::string AllowedValues(const TopicConfigRule& rule, int64_t unit) {
  switch (rule.key.type) {
    case ConfigType::kBoolean:
      if (rule.refused.empty()) return "true or false";
      return absl::StrFormat("only %s (%s)", rule.refused == "true" ? "false" : "true",
                             rule.key.without_effect);
    case ConfigType::kString:
      return "one of " + Joined(Elements(rule.words));
    case ConfigType::kList:
      if (rule.throttled) return "'*' or a list of partition:broker pairs";
      return absl::StrFormat("a list of %s%s", Joined(Elements(rule.words)),
                             rule.may_be_empty ? ", or nothing" : "");
    case ConfigType::kDouble:
      return absl::StrFormat("a number from %d to %d", rule.min, rule.max);
    case ConfigType::kInt:
    case ConfigType::kShort:
    case ConfigType::kLong:
    case ConfigType::kClass:
    case ConfigType::kPassword:
      break;
  }
  const int64_t least = rule.min < 0 ? rule.min : (rule.min + unit - 1) / unit;
  const char* const but = rule.key.name == "compression.gzip.level" ? ", not 0" : "";
  if (rule.max == INT64_MAX && unit == 1) {
    return absl::StrFormat("a whole number from %d on%s", least, but);
  }
  return absl::StrFormat("a whole number from %d to %d%s", least, rule.max / unit, but);
}

absl::Status ValidateByRule(const TopicConfigRule& rule, std::string_view value) {
  if (IsValid(rule, value)) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrFormat("Invalid value '%s' for configuration %s: %s",
                                                    value, rule.key.name,
                                                    "it must be " + AllowedValues(rule, 1)));
}

std::string Canonical(const TopicConfigRule& rule, std::string_view value) {
  value = TrimBlanks(value);
  if (rule.key.type == ConfigType::kBoolean) return Lower(value);
  if (rule.key.type == ConfigType::kList) {
    std::set<std::string_view> seen;
    std::string out;
    for (std::string_view element : Elements(value)) {
      if (element.empty() || !seen.insert(element).second) continue;
      if (!out.empty()) out += ',';
      out += element;
    }
    return out;
  }
  const auto number = Integer(value);
  const bool whole = rule.key.type != ConfigType::kString && rule.key.type != ConfigType::kDouble;
  return whole && number ? std::to_string(*number) : std::string(value);
}

constexpr std::string_view kCleanupPolicy = "cleanup.policy";
constexpr std::string_view kCompact = "compact";

// The only value with which coordinators keep their state in `topic`; empty if any will do.
std::string_view FixedValue(std::string_view topic, std::string_view key) {
  if (topic != kShareStateTopic)
    return key == kCleanupPolicy && HoldsCoordinatorState(topic) ? kCompact : "";
  if (key == kCleanupPolicy) return "delete";
  return key == "retention.ms" || key == "retention.bytes" ? "-1" : "";
}

// The topic's value that a broker's `value` stands for; nullopt if it is not valid.
std::optional<std::string> FromBroker(const TopicConfigRule& rule, const BrokerSynonym& synonym,
                                      std::string_view value) {
  std::string converted(value);
  if (synonym.unit != 1) {
    const auto number = Integer(value);
    if (!number || *number > INT64_MAX / synonym.unit) return std::nullopt;
    converted = std::to_string(*number < 0 ? *number : *number * synonym.unit);
  }
  if (!IsValid(rule, converted)) return std::nullopt;
  return Canonical(rule, converted);
}

void AddFrom(const TopicConfigRule& rule, const ConfigMap* configs, ConfigSource source,
             std::vector<ResolvedConfig>* out) {
  if (configs == nullptr) return;
  for (const BrokerSynonym& synonym : rule.synonyms) {
    auto it = configs->find(synonym.name);
    if (it == configs->end()) continue;
    if (auto value = FromBroker(rule, synonym, it->second)) {
      out->push_back({*std::move(value), source, std::string(synonym.name)});
    }
  }
}

}  // namespace

const std::vector<TopicConfigKey>& TopicConfigKeys() {
  static const auto* keys = [] {
    auto* out = new std::vector<TopicConfigKey>();
    for (const TopicConfigRule& rule : TopicConfigRules()) out->push_back(rule.key);
    return out;
  }();
  return *keys;
}

const TopicConfigKey* FindTopicConfigKey(std::string_view name) {
  const TopicConfigRule* rule = FindTopicConfigRule(name);
  return rule == nullptr ? nullptr : &rule->key;
}

absl::Status ValidateTopicConfig(std::string_view name, std::string_view value) {
  const TopicConfigRule* rule = FindTopicConfigRule(name);
  if (rule == nullptr) {
    return absl::InvalidArgumentError(absl::StrFormat("Unknown topic config name: %s", name));
  }
  return ValidateByRule(*rule, value);
}

absl::Status ValidateBrokerSynonym(const TopicConfigKey& key, const BrokerSynonym& synonym,
                                   std::string_view value) {
  const TopicConfigRule& rule = *FindTopicConfigRule(key.name);
  if (FromBroker(rule, synonym, value)) return absl::OkStatus();
  return absl::InvalidArgumentError(AllowedValues(rule, synonym.unit));
}

absl::Status ValidateTopicConfigOf(std::string_view topic, std::string_view name,
                                   std::string_view value) {
  Q_RETURN_IF_ERROR(ValidateTopicConfig(name, value));
  const std::string_view fixed = FixedValue(topic, name);
  if (fixed.empty() || Canonical(*FindTopicConfigRule(name), value) == fixed) {
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(absl::StrFormat(
      "%s of %s can only be %s: otherwise the %s would be deleted", name, topic, fixed,
      topic == kShareStateTopic ? "state of share groups"
      : topic == kOffsetsTopic  ? "offsets of consumer groups"
                                : "state of transactions"));
}

std::string CanonicalTopicConfig(const TopicConfigKey& key, std::string_view value) {
  return Canonical(*FindTopicConfigRule(key.name), value);
}

const std::vector<BrokerSynonym>& BrokerSynonymsOf(const TopicConfigKey& key) {
  return FindTopicConfigRule(key.name)->synonyms;
}

absl::Status ValidateTopicConfigs(const ConfigMap& configs) {
  for (const auto& [name, value] : configs) Q_RETURN_IF_ERROR(ValidateTopicConfig(name, value));
  const auto number = [&configs](std::string_view name, int64_t otherwise) {
    const auto it = configs.find(name);
    return it == configs.end() ? otherwise : Integer(it->second).value_or(otherwise);
  };
  const int64_t least = number("min.compaction.lag.ms", 0);
  const int64_t most = number("max.compaction.lag.ms", INT64_MAX);
  if (least <= most) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrFormat(
      "conflict: min.compaction.lag.ms=%d is above max.compaction.lag.ms=%d", least, most));
}

std::vector<ResolvedConfig> TopicConfigSynonyms(const MetadataImage& image, std::string_view topic,
                                                NodeId broker, const ConfigMap& static_broker,
                                                const TopicConfigKey& key) {
  std::vector<ResolvedConfig> out;
  const TopicConfigRule& rule = *FindTopicConfigRule(key.name);
  const std::string_view fixed = FixedValue(topic, key.name);
  const std::string* own = image.FindConfig(ConfigResourceType::kTopic, topic, key.name);
  if (own != nullptr) {
    // What an earlier version accepted ("compact,") still counts.
    std::string value = Canonical(rule, *own);
    if (IsValid(rule, value) && (fixed.empty() || value == fixed)) {
      out.push_back({std::move(value), ConfigSource::kTopic, std::string(key.name)});
    }
  }
  if (!fixed.empty()) {
    out.push_back({std::string(fixed), ConfigSource::kDefault, std::string(key.name)});
    return out;
  }
  if (broker != kNoNode) {
    AddFrom(rule, image.FindConfigs(ConfigResourceType::kBroker, std::to_string(broker.value())),
            ConfigSource::kDynamicBroker, &out);
  }
  AddFrom(rule, image.FindConfigs(ConfigResourceType::kBroker, ""),
          ConfigSource::kDynamicDefaultBroker, &out);
  AddFrom(rule, &static_broker, ConfigSource::kStaticBroker, &out);
  const std::string_view default_key = key.broker_synonym.empty() ? key.name : key.broker_synonym;
  out.push_back({key.default_value, ConfigSource::kDefault, std::string(default_key)});
  return out;
}

std::string_view SetFor(ConfigSource source) {
  switch (source) {
    case ConfigSource::kTopic:
      return "the topic";
    case ConfigSource::kDynamicBroker:
      return "this broker";
    case ConfigSource::kDynamicDefaultBroker:
      return "all brokers";
    case ConfigSource::kGroup:
      return "the group";
    case ConfigSource::kStaticBroker:
      return "server.properties";
    case ConfigSource::kDefault:
      break;
  }
  return "default";
}

ResolvedConfig ResolveTopicConfigKey(const MetadataImage& image, std::string_view topic,
                                     NodeId broker, const ConfigMap& static_broker,
                                     const TopicConfigKey& key) {
  return TopicConfigSynonyms(image, topic, broker, static_broker, key).front();
}

TopicConfig ResolveTopicConfig(const MetadataImage& image, std::string_view topic, NodeId broker,
                               const ConfigMap& static_broker) {
  TopicConfig out;
  for (const TopicConfigRule& rule : TopicConfigRules()) {
    const std::string value =
        ResolveTopicConfigKey(image, topic, broker, static_broker, rule.key).value;
    if (value != rule.key.default_value) Put(rule.field, value, &out);
  }
  return out;
}

std::string_view ToString(Durability durability) {
  return durability == Durability::kOs ? "os" : "flush-before-ack";
}

}  // namespace quorate
