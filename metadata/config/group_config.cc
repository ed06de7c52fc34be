#include "metadata/config/group_config.h"

#include <array>
#include <optional>
#include <string>

#include "absl/strings/str_format.h"
#include "metadata/config/config_text.h"

namespace quorate {
namespace {

constexpr ConfigKey GroupDuration(std::string_view name, int64_t min, std::string_view text) {
  return {.name = name,
          .type = ConfigType::kInt,
          .min = min,
          .max = INT32_MAX,
          .text = text,
          .is_dynamic = true};
}

constexpr std::array<ConfigKey, 3> kGroupConfigKeys = {
    GroupDuration(kGroupAssignmentInterval, 0, "Shortest time between two target assignments."),
    GroupDuration(kGroupHeartbeatInterval, 1, "How often the members send a heartbeat."),
    GroupDuration(kGroupSessionTimeout, 1,
                  "A member is removed after this time without a heartbeat."),
};

}  // namespace

std::span<const ConfigKey> GroupConfigKeys() { return kGroupConfigKeys; }

absl::StatusOr<const ConfigKey*> FindGroupConfigKey(std::string_view name) {
  for (const ConfigKey& key : kGroupConfigKeys) {
    if (key.name == name) return &key;
  }
  return absl::InvalidArgumentError(
      absl::StrFormat("Unknown group config name: %s; a group has %s, %s and %s", name,
                      kGroupAssignmentInterval, kGroupHeartbeatInterval, kGroupSessionTimeout));
}

std::vector<ResolvedConfig> GroupConfigSynonyms(const ConfigMap* own, std::string_view name,
                                                const GroupDefaults& defaults) {
  std::vector<ResolvedConfig> places;
  if (const ConfigKey* key = defaults.settings->Find("group." + std::string(name)))
    places = ConfigSynonyms(*defaults.image, defaults.broker, *defaults.file, *key);
  if (own != nullptr && own->contains(name))
    places.insert(places.begin(),
                  {own->find(name)->second, ConfigSource::kGroup, std::string(name)});
  return places;
}

absl::Status CheckGroupConfigBounds(const ConfigMap& configs, std::string_view name,
                                    const GroupDefaults& defaults) {
  const auto number = [&](std::string_view key) {
    const std::vector<ResolvedConfig> places = GroupConfigSynonyms(&configs, key, defaults);
    return places.empty() ? std::nullopt : ParseInteger(TrimBlanks(places.front().value));
  };
  const std::optional<int64_t> value = number(name);
  // The controller rejects unknown names and malformed values.
  if (!value || !FindGroupConfigKey(name).ok()) return absl::OkStatus();
  const std::string suffix(name.substr(name.find('.')));
  const int64_t min = number("consumer.min" + suffix).value_or(0);
  const int64_t max = number("consumer.max" + suffix).value_or(INT32_MAX);
  if (*value < min || *value > max) {
    return absl::InvalidArgumentError(
        absl::StrFormat("%s must be from %d to %d (group.consumer.min%s and group.consumer.max%s)",
                        name, min, max, suffix, suffix));
  }
  if (name != kGroupAssignmentInterval && number(kGroupHeartbeatInterval).value_or(0) >=
                                              number(kGroupSessionTimeout).value_or(INT64_MAX)) {
    return absl::InvalidArgumentError(
        absl::StrFormat("%s must be below %s", kGroupHeartbeatInterval, kGroupSessionTimeout));
  }
  return absl::OkStatus();
}

}  // namespace quorate
