// metadata/config/setting_field.h
//
// SettingField: the field of a struct that a setting fills. The setting takes its type and default
// from the field, so that each is written once.
//
//   SettingField<TopicConfig> field = &TopicConfig::retention_ms;
//   TypeOf(field);                      // kLong
//   TextIn(field, TopicConfig());       // "604800000"
//   Put(field, "1000", &config);
//
// Durations are fields of type Micros; the last part of their key names the unit of their values.
//
// Pure.
#pragma once

#include <algorithm>
#include <charconv>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "base/clock.h"
#include "metadata/config/config_type.h"

namespace quorate {

// A setting whose values are words, or a list of them.
template <typename Config>
struct WordField {
  ConfigType type;  // kString or kList
  std::string (*get)(const Config& config);
  void (*set)(std::string_view value, Config* config);
};

// With the first alternative, the setting fills no field.
template <typename Config>
using SettingField =
    std::variant<std::monostate, bool Config::*, int16_t Config::*, int32_t Config::*,
                 int64_t Config::*, size_t Config::*, double Config::*, std::string Config::*,
                 Micros Config::*, WordField<Config>>;

// Longer durations count as this one, so that sums of them do not overflow: "for ever" is written
// as the largest number there is.
inline constexpr Micros kForEver = std::chrono::years(100);

// The unit of a duration, from the key: "offsets.retention.minutes".
constexpr Micros UnitOf(std::string_view key) {
  if (key.ends_with(".minutes")) return std::chrono::minutes(1);
  if (key.ends_with(".seconds")) return std::chrono::seconds(1);
  return Millis(1);
}

// The number as Java writes it: "0.9", "1.7976931348623157E308".
inline std::string NumberText(double number) {
  char text[32];
  const std::to_chars_result end = std::to_chars(text, text + sizeof text, number);
  return absl::StrReplaceAll(std::string(text, end.ptr), {{"e+", "E"}, {"e", "E"}});
}

// All functions below REQUIRE that there is a field.

// `max`: the largest allowed value, if the field could hold larger ones.
template <typename Config>
ConfigType TypeOf(const SettingField<Config>& field, int64_t max = INT64_MAX) {
  return std::visit(
      [max](const auto& member) {
        using Member = std::remove_cvref_t<decltype(member)>;
        if constexpr (std::same_as<Member, WordField<Config>>) return member.type;
        if constexpr (std::same_as<Member, bool Config::*>) return ConfigType::kBoolean;
        if constexpr (std::same_as<Member, int16_t Config::*>) return ConfigType::kShort;
        if constexpr (std::same_as<Member, int32_t Config::*>) return ConfigType::kInt;
        if constexpr (std::same_as<Member, double Config::*>) return ConfigType::kDouble;
        if constexpr (std::same_as<Member, int64_t Config::*> ||
                      std::same_as<Member, size_t Config::*> ||
                      std::same_as<Member, Micros Config::*>) {
          return max > INT32_MAX ? ConfigType::kLong : ConfigType::kInt;
        }
        return ConfigType::kString;
      },
      field);
}

// `unit`: that of a duration.
template <typename Config>
std::string TextIn(const SettingField<Config>& field, const Config& config,
                   Micros unit = Millis(1)) {
  return std::visit(
      [&config, unit](const auto& member) -> std::string {
        using Member = std::remove_cvref_t<decltype(member)>;
        if constexpr (std::same_as<Member, std::monostate>) {
          return "";
        } else if constexpr (std::same_as<Member, WordField<Config>>) {
          return member.get(config);
        } else if constexpr (std::same_as<Member, bool Config::*>) {
          return config.*member ? "true" : "false";
        } else if constexpr (std::same_as<Member, double Config::*>) {
          return NumberText(config.*member);
        } else if constexpr (std::same_as<Member, Micros Config::*>) {
          return absl::StrCat(config.*member / unit);
        } else {
          return absl::StrCat(config.*member);
        }
      },
      field);
}

// `value` is valid and canonical.
template <typename Config>
void Put(const SettingField<Config>& field, std::string_view value, Config* config,
         Micros unit = Millis(1)) {
  const auto put = [value, unit]<typename T>(T* to) {
    if constexpr (std::same_as<T, bool>) {
      *to = value == "true";
    } else if constexpr (std::same_as<T, std::string>) {
      *to = value;
    } else if constexpr (std::same_as<T, Micros>) {
      int64_t number = 0;
      std::from_chars(value.data(), value.data() + value.size(), number);
      *to = std::min<int64_t>(number, kForEver / unit) * unit;
    } else if constexpr (std::same_as<T, double>) {
      (void)absl::SimpleAtod(absl::string_view(value.data(), value.size()), to);
    } else {
      std::from_chars(value.data(), value.data() + value.size(), *to);
    }
  };
  std::visit(
      [&](const auto& member) {
        using Member = std::remove_cvref_t<decltype(member)>;
        if constexpr (std::same_as<Member, WordField<Config>>) {
          member.set(value, config);
        } else if constexpr (!std::same_as<Member, std::monostate>) {
          put(&(config->*member));
        }
      },
      field);
}

}  // namespace quorate
