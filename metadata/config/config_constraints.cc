#include "metadata/config/config_constraints.h"

#include <array>
#include <utility>

#include "absl/strings/str_format.h"
#include "metadata/config/config_text.h"
#include "metadata/config/connection_overrides.h"

namespace quorate {
namespace {

// The first of each pair must not be above the second.
constexpr std::array<std::pair<std::string_view, std::string_view>, 8> kOrderedConfigs = {{
    {"group.consumer.min.assignment.interval.ms", "group.consumer.assignment.interval.ms"},
    {"group.consumer.assignment.interval.ms", "group.consumer.max.assignment.interval.ms"},
    {"group.consumer.min.heartbeat.interval.ms", "group.consumer.heartbeat.interval.ms"},
    {"group.consumer.heartbeat.interval.ms", "group.consumer.max.heartbeat.interval.ms"},
    {"group.consumer.min.session.timeout.ms", "group.consumer.session.timeout.ms"},
    {"group.consumer.session.timeout.ms", "group.consumer.max.session.timeout.ms"},
    {"log.cleaner.min.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"},
    // Otherwise followers that wait for new records would leave the ISR.
    {"replica.fetch.wait.max.ms", "replica.lag.time.max.ms"},
}};

// The first of these that has a value counts. Zero would delete all records at once, and is often
// meant as the opposite.
constexpr std::array<std::string_view, 3> kRetentionConfigs = {
    "log.retention.ms", "log.retention.minutes", "log.retention.hours"};

}  // namespace

std::optional<BrokenConstraint> FindBrokenConstraint(
    const ConfigMap& values, absl::FunctionRef<bool(std::string_view key)> was_changed) {
  const auto number = [&values](std::string_view key) {
    const auto found = values.find(key);
    return found == values.end() ? std::nullopt : ParseInteger(found->second);
  };
  for (const auto& [lower, upper] : kOrderedConfigs) {
    if (!number(upper) || number(lower) <= number(upper)) continue;
    for (const std::string_view key : {lower, upper}) {
      if (was_changed(key))
        return BrokenConstraint{key, absl::StrFormat("%s is above %s", lower, upper)};
    }
  }
  constexpr std::string_view kHeartbeat = "group.consumer.heartbeat.interval.ms";
  constexpr std::string_view kSession = "group.consumer.session.timeout.ms";
  for (const std::string_view key : {kHeartbeat, kSession}) {
    if (was_changed(key) && number(kSession) && number(kHeartbeat) >= number(kSession))
      return BrokenConstraint{
          key, absl::StrFormat("%s is not below %s, so a third of the latter is used", kHeartbeat,
                               kSession)};
  }
  const auto listed = values.find(kConnectionOverridesKey);
  const auto overrides = ConnectionOverrides::Parse(listed == values.end() ? "" : listed->second);
  if (!overrides.bad_entry.empty() && was_changed(kConnectionOverridesKey))
    return BrokenConstraint{
        kConnectionOverridesKey,
        overrides.bad_entry +
            " has no effect: write IP:COUNT, because host names are not looked up"};
  constexpr std::string_view kPerIp = "max.connections.per.ip";
  if (number(kPerIp) == 0 && overrides.limits.empty() &&
      (was_changed(kPerIp) || was_changed(kConnectionOverridesKey)))
    return BrokenConstraint{kPerIp, "0 needs an address in max.connections.per.ip.overrides"};
  for (const std::string_view key : kRetentionConfigs) {
    if (number(key) == 0 && was_changed(key))
      return BrokenConstraint{key, "at least 1 expected, or -1 to keep the data for ever"};
    if (number(key)) break;
  }
  return std::nullopt;
}

}  // namespace quorate
