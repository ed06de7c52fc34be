#include "node/format_features.h"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "metadata/features.h"
#include "node/config/config_keys.h"

namespace quorate {
namespace {

// Scripts for an earlier release have these, from kMetadataFeature.earlier on.
constexpr std::array<std::string_view, 4> kEarlierReleases = {"4.3", "4.3-IV0", "4.4-IV0",
                                                              "4.4-IV1"};

absl::Status AcceptEarlierRelease(const std::string& option, std::vector<std::string>* warnings) {
  if (warnings != nullptr) {
    warnings->push_back(absl::StrFormat("%s has no effect: a new cluster has the metadata of %s",
                                        option, kMetadataRelease));
  }
  return absl::OkStatus();
}

std::string KnownFeatures() {
  std::string names;
  for (const Feature& feature : kFeatures) names += absl::StrFormat("%s, ", feature.name);
  return names.substr(0, names.size() - 2);
}

absl::Status CheckLevel(std::string_view name, int64_t level, const ServerConfig& config,
                        std::vector<std::string>* warnings) {
  for (const Feature& feature : kFeatures) {
    if (feature.name != name) continue;
    // Level 0 is a quorum whose voters never change, which controller.quorum.voters makes.
    const bool fixed_voters = name == "kraft.version" && level == 0 && !config.voters.empty();
    if (level == feature.finalized || fixed_voters) return absl::OkStatus();
    if (name == kMetadataFeature.name && level >= feature.earlier && level < feature.finalized)
      return AcceptEarlierRelease(absl::StrFormat("--feature %s=%d", name, level), warnings);
    // Scripts from before the feature have this line.
    if (CanBeSwitchedOff(name) && level == 0) {
      if (warnings != nullptr) {
        warnings->push_back(
            name == kGroupFeature.name
                ? "--feature group.version=0 has no effect; to switch the consumer protocol off, "
                  "set group.coordinator.rebalance.protocols=classic"
                : absl::StrFormat("--feature %s=0 has no effect; kafka-features.sh can disable "
                                  "the feature in a running cluster",
                                  name));
      }
      return absl::OkStatus();
    }
    return absl::InvalidArgumentError(
        absl::StrFormat("--feature %s=%d cannot be had: a new cluster always has %s=%d", name,
                        level, name, feature.finalized));
  }
  return absl::InvalidArgumentError(absl::StrFormat(
      "--feature %s=%d: there is no such feature; there are %s", name, level, KnownFeatures()));
}

}  // namespace

absl::Status CheckFeatures(const FormatFeatures& asked, const ServerConfig& config,
                           std::vector<std::string>* warnings) {
  std::set<std::string, std::less<>> seen;
  for (const std::string& item : asked.features) {
    const size_t equals = item.find('=');
    const std::string name(TrimBlanks(std::string_view(item).substr(0, equals)));
    const auto level = equals == std::string::npos
                           ? std::nullopt
                           : ParseInteger(TrimBlanks(std::string_view(item).substr(equals + 1)));
    if (name.empty() || !level) {
      return absl::InvalidArgumentError(
          absl::StrFormat("--feature %s: NAME=LEVEL expected, e.g. kraft.version=1", item));
    }
    if (!seen.insert(name).second) {
      return absl::InvalidArgumentError(absl::StrFormat("--feature %s is given twice", name));
    }
    Q_RETURN_IF_ERROR(CheckLevel(name, *level, config, warnings));
  }
  if (asked.release.empty() || asked.release == kRelease || asked.release == kMetadataRelease) {
    return absl::OkStatus();
  }
  if (std::ranges::count(kEarlierReleases, asked.release) > 0)
    return AcceptEarlierRelease("--release-version " + asked.release, warnings);
  return absl::InvalidArgumentError(absl::StrFormat(
      "--release-version %s cannot be had: a new cluster always has the metadata of "
      "%s; leave it out, or say %s",
      asked.release, kMetadataRelease, kRelease));
}

}  // namespace quorate
