// metadata/config/config_key.h
//
// ConfigKey: one setting of a node, in server.properties or set while a broker runs: its type,
// default, allowed values, and purpose.
//
// A value. The texts in it live as long as the program.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "metadata/config/config_type.h"
#include "metadata/config/topic_config.h"

namespace quorate {

enum class ConfigUse : uint8_t {
  kServed,
  kWithoutEffect,  // accepted and checked, but has no effect; `text` says why
  kProtects,       // asks for protection that does not exist yet: only its default is accepted
};

struct ConfigKey {
  std::string_view name;  // "num.partitions"
  ConfigType type = ConfigType::kString;
  std::string_view default_value = {};  // empty: none
  int64_t min = INT64_MIN;              // for whole numbers, inclusive
  int64_t max = INT64_MAX;
  std::string_view words = {};  // the allowed ones, separated by commas; empty: any
  bool any_case = false;        // of `words`
  std::string_view text = {};   // its purpose, or why it has no effect
  ConfigUse use = ConfigUse::kServed;
  bool is_dynamic = false;  // can be set while a broker runs
  // A setting of an older release or of a class: Apache Kafka 4 itself accepts any value, and files
  // have such values ("port=tcp://10.0.0.7:9092").
  bool is_foreign = false;
  const TopicConfigKey* topic = nullptr;  // whose default it sets, by the rule of `synonym`
  BrokerSynonym synonym = {};
};

// OK if `value` is allowed for `key`; else kInvalidArgument, with a message that says what is
// allowed ("an integer from 1 to 65535").
absl::Status CheckConfigValue(const ConfigKey& key, std::string_view value);

// The one form of the allowed `value` that readers see: without surrounding blanks, numbers without
// a plus, booleans in small letters.
std::string CanonicalConfigValue(const ConfigKey& key, std::string_view value);

// True for "listener.name.<listener>.ssl...". A broker takes a dynamic change of such a key as the
// request to read its key files again, and nothing is stored.
inline bool IsListenerTlsKey(std::string_view name) {
  constexpr std::string_view kPrefix = "listener.name.";
  return name.starts_with(kPrefix) && name.find(".ssl.", kPrefix.size()) != std::string_view::npos;
}

}  // namespace quorate
