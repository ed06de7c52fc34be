// node/config/key_rows.h
//
// The words in which settings that fill no field are written, a row each.
//
//   Int("num.io.threads", "8", 1),   // default, least and largest value
//
// Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "metadata/config/config_key.h"

namespace quorate::key_rows {

constexpr ConfigKey Text(std::string_view name, std::string_view value = "") {
  return {.name = name, .type = ConfigType::kString, .default_value = value};
}
constexpr ConfigKey List(std::string_view name, std::string_view value = "") {
  return {.name = name, .type = ConfigType::kList, .default_value = value};
}
constexpr ConfigKey Class(std::string_view name, std::string_view value = "") {
  return {.name = name, .type = ConfigType::kClass, .default_value = value};
}
constexpr ConfigKey Password(std::string_view name) {
  return {.name = name, .type = ConfigType::kPassword};
}
constexpr ConfigKey Long(std::string_view name, std::string_view value, int64_t min = INT64_MIN) {
  return {.name = name, .type = ConfigType::kLong, .default_value = value, .min = min};
}
constexpr ConfigKey Int(std::string_view name, std::string_view value, int64_t min = INT32_MIN,
                        int64_t max = INT32_MAX) {
  return {.name = name, .type = ConfigType::kInt, .default_value = value, .min = min, .max = max};
}
constexpr ConfigKey Short(std::string_view name, std::string_view value, int64_t min = INT16_MIN) {
  return {.name = name,
          .type = ConfigType::kShort,
          .default_value = value,
          .min = min,
          .max = INT16_MAX};
}
constexpr ConfigKey Number(std::string_view name, std::string_view value) {
  return {.name = name, .type = ConfigType::kDouble, .default_value = value};
}
constexpr ConfigKey Bool(std::string_view name, std::string_view value) {
  return {.name = name, .type = ConfigType::kBoolean, .default_value = value};
}
constexpr ConfigKey Choice(std::string_view name, std::string_view value, std::string_view words,
                           bool any_case = false) {
  return {.name = name,
          .type = ConfigType::kString,
          .default_value = value,
          .words = words,
          .any_case = any_case};
}
constexpr ConfigKey Choices(std::string_view name, std::string_view value, std::string_view words) {
  return {.name = name, .type = ConfigType::kList, .default_value = value, .words = words};
}

// Of an older release or of a class (ConfigKey::is_foreign).
constexpr ConfigKey Foreign(ConfigKey key) {
  key.is_foreign = true;
  return key;
}
constexpr ConfigKey Foreign(std::string_view name) { return Foreign(Text(name)); }

// It can be set while a broker runs, as in Apache Kafka.
constexpr ConfigKey Dynamic(ConfigKey key) {
  key.is_dynamic = true;
  return key;
}

// `text`: what it does, or why it does nothing.
constexpr ConfigKey With(std::string_view text, ConfigKey key) {
  key.text = text;
  return key;
}

}  // namespace quorate::key_rows
