// metadata/config/topic_config_keys.h
//
// The settings of topics, one row for each: the key, the field that it fills, and the allowed
// values. Private to topic_config.cc.
//
// Pure.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "metadata/config/setting_field.h"
#include "metadata/config/topic_config.h"

namespace quorate {

// For a setting that is checked, stored and shown, but has no effect.
struct IdleSetting {
  std::string_view why;
  ConfigType type;
  std::string_view default_value;
};

struct TopicSetting {
  std::string_view name;
  std::string_view broker_key = {};      // sets the default of all topics
  std::string_view text = {};            // for people
  SettingField<TopicConfig> field = {};  // type and default are the field's; none: see `idle`
  int64_t min = 0;                       // for numbers, inclusive
  int64_t max = INT64_MAX;               // clipped to the type
  std::string_view words = {};           // the allowed ones, separated by commas
  bool may_be_empty = false;             // an empty list is allowed
  bool throttled = false;                // elements are "partition:broker" or "*"
  std::string_view refused = {};         // a valid value that is not supported
  IdleSetting idle = {};
};

// A row, with the values that follow from it.
struct TopicConfigRule : TopicSetting {
  explicit TopicConfigRule(const TopicSetting& setting);

  TopicConfigKey key;
  std::vector<BrokerSynonym> synonyms;  // the strongest first
};

// Sorted by name.
const std::vector<TopicConfigRule>& TopicConfigRules();
const TopicConfigRule* FindTopicConfigRule(std::string_view name);  // nullptr if unknown

}  // namespace quorate
