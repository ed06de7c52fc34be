#include "metadata/config/group_config.h"

#include <array>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "metadata/config/config_text.h"

namespace quorate {
namespace {

constexpr ConfigKey GroupNumber(std::string_view name, int64_t min, std::string_view text) {
  return {.name = name,
          .type = ConfigType::kInt,
          .min = min,
          .max = INT32_MAX,
          .text = text,
          .is_dynamic = true};
}

constexpr ConfigKey GroupChoice(std::string_view name, ConfigType type, std::string_view usual,
                                std::string_view words, std::string_view text) {
  return {.name = name,
          .type = type,
          .default_value = usual,
          .words = words,
          .text = text,
          .is_dynamic = true};
}

constexpr std::string_view kAssignmentText = "Shortest time between two target assignments.";
constexpr std::string_view kHeartbeatText = "How often the members send a heartbeat.";
constexpr std::string_view kSessionText =
    "A member is removed after this time without a heartbeat.";

constexpr std::array kGroupConfigKeys = {
    GroupNumber(kGroupAssignmentInterval, 0, kAssignmentText),
    GroupNumber(kGroupHeartbeatInterval, 1, kHeartbeatText),
    GroupNumber(kGroupSessionTimeout, 1, kSessionText),
    GroupNumber("share.assignment.interval.ms", 0, kAssignmentText),
    GroupChoice(kShareOffsetReset, ConfigType::kString, "latest", "",
                "Where a partition without state starts: earliest, latest or by_duration:PT1H."),
    GroupNumber(kShareDeliveryLimit, 2, "A record is archived after this many deliveries."),
    GroupNumber("share.heartbeat.interval.ms", 1, kHeartbeatText),
    GroupChoice(kShareIsolation, ConfigType::kString, "read_uncommitted",
                "read_committed,read_uncommitted",
                "Whether records of open and aborted transactions are delivered."),
    GroupNumber(kShareMaxLocks, 100, "Most records in flight in one partition."),
    GroupNumber(kShareLockDuration, 1000, "How long a member may hold a record."),
    GroupChoice(kShareRenewal, ConfigType::kBoolean, "true", "",
                "Whether members may renew their locks."),
    GroupNumber("share.session.timeout.ms", 1, kSessionText),
    ConfigKey{.name = kStreamsRecoveryLag,
              .type = ConfigType::kLong,
              .min = 0,
              .text = "The lag at which a member considers a state store caught up.",
              .is_dynamic = true},
    GroupNumber("streams.assignment.interval.ms", 0, kAssignmentText),
    GroupNumber("streams.heartbeat.interval.ms", 1, kHeartbeatText),
    GroupNumber(kStreamsInitialDelay, 0, "How long the first assignment waits for more members."),
    GroupNumber(kStreamsStandbys, 0, "Standby copies of each stateful task."),
    GroupNumber("streams.session.timeout.ms", 1, kSessionText),
    GroupNumber(kStreamsTaskOffsetInterval, 1, "How often the members report their task offsets."),
};

// Java's Duration.parse, without signs.
std::optional<int64_t> ParseDurationMs(std::string_view text) {
  const std::string upper = absl::AsciiStrToUpper(std::string(text));
  absl::string_view rest = upper;
  if (!absl::ConsumePrefix(&rest, "P") || rest.empty() || rest.back() == 'T') return std::nullopt;
  double total = 0;
  bool is_time = false;
  for (const auto& [unit, millis] : {std::pair('D', 864e5), {'H', 36e5}, {'M', 6e4}, {'S', 1e3}}) {
    if (!is_time) is_time = absl::ConsumePrefix(&rest, "T");
    const size_t end = rest.find_first_not_of(unit == 'S' ? "0123456789." : "0123456789");
    double number = 0;
    if (is_time == (unit == 'D') || end == std::string_view::npos || rest[end] != unit ||
        !absl::SimpleAtod(rest.substr(0, end), &number))
      continue;
    total += number * millis;
    rest.remove_prefix(end + 1);
  }
  if (!rest.empty() || total > 1e15) return std::nullopt;
  return static_cast<int64_t>(total);
}

}  // namespace

std::optional<OffsetReset> ParseOffsetReset(std::string_view text) {
  constexpr std::string_view kPrefix = "by_duration:";
  if (text == "earliest" || text == "latest") return OffsetReset{text == "earliest"};
  const auto age =
      text.starts_with(kPrefix) ? ParseDurationMs(text.substr(kPrefix.size())) : std::nullopt;
  return age ? std::optional(OffsetReset{false, age}) : std::nullopt;
}

std::span<const ConfigKey> GroupConfigKeys() { return kGroupConfigKeys; }

absl::StatusOr<const ConfigKey*> FindGroupConfigKey(std::string_view name) {
  for (const ConfigKey& key : kGroupConfigKeys) {
    if (key.name == name) return &key;
  }
  // The configs of the same type, or else of all types.
  const std::string_view type = name.substr(0, name.find('.') + 1);
  std::vector<std::string> names;
  for (const std::string_view prefix : {type, std::string_view()}) {
    for (const ConfigKey& key : kGroupConfigKeys) {
      if (key.name.starts_with(prefix)) names.emplace_back(key.name);
    }
    if (!names.empty()) break;
  }
  return absl::InvalidArgumentError(absl::StrFormat("Unknown group config name: %s; a group has %s",
                                                    name, absl::StrJoin(names, ", ")));
}

std::vector<ResolvedConfig> GroupConfigSynonyms(const ConfigMap* own, std::string_view name,
                                                const GroupDefaults& defaults) {
  std::vector<ResolvedConfig> places;
  if (const ConfigKey* key = defaults.settings->Find("group." + std::string(name)))
    places = ConfigSynonyms(*defaults.image, defaults.broker, *defaults.file, *key);
  if (const auto key = FindGroupConfigKey(name); key.ok() && !(*key)->default_value.empty())
    places.push_back(
        {std::string((*key)->default_value), ConfigSource::kDefault, std::string(name)});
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
  if (const auto reset = configs.find(name); name == kShareOffsetReset && reset != configs.end() &&
                                             !ParseOffsetReset(TrimBlanks(reset->second))) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "%s must be earliest, latest, or a duration such as by_duration:P1DT12H", name));
  }
  const std::optional<int64_t> value = number(name);
  // The controller rejects unknown names and malformed values.
  if (!value || !FindGroupConfigKey(name).ok()) return absl::OkStatus();
  const std::string type(name.substr(0, name.find('.')));
  const std::string suffix(name == kStreamsStandbys ? ".standby.replicas"
                                                    : name.substr(type.size()));
  const std::string lower = type + ".min" + suffix;
  const std::string upper = type + ".max" + suffix;
  if (*value < number(lower).value_or(INT64_MIN) || *value > number(upper).value_or(INT64_MAX)) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "%s must be from %d to %d (%s)", name, number(lower).value_or(0),
        number(upper).value_or(INT32_MAX),
        number(lower) && number(upper) ? "group." + lower + " and group." + upper
                                       : "group." + (number(lower) ? lower : upper)));
  }
  const std::string heartbeat = type + ".heartbeat.interval.ms";
  const std::string session = type + ".session.timeout.ms";
  if ((name == heartbeat || name == session) &&
      number(heartbeat).value_or(0) >= number(session).value_or(INT64_MAX))
    return absl::InvalidArgumentError(absl::StrFormat("%s must be below %s", heartbeat, session));
  return absl::OkStatus();
}

}  // namespace quorate
