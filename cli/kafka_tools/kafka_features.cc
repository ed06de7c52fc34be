// kafka-features describe, upgrade, downgrade and disable.
#include <algorithm>
#include <array>
#include <map>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "admin/features.h"
#include "cli/kafka_tools/kafka_commands.h"
#include "cli/kafka_tools/kafka_quorum.h"
#include "cli/terminal/output.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

constexpr char kMetadataVersionName[] = "metadata.version";
// The names of its levels, from 1 on.
constexpr std::array<std::string_view, 33> kMetadataVersions = {
    "3.0-IV1", "3.1-IV0", "3.2-IV0", "3.3-IV0", "3.3-IV1", "3.3-IV2", "3.3-IV3",
    "3.4-IV0", "3.5-IV0", "3.5-IV1", "3.5-IV2", "3.6-IV0", "3.6-IV1", "3.6-IV2",
    "3.7-IV0", "3.7-IV1", "3.7-IV2", "3.7-IV3", "3.7-IV4", "3.8-IV0", "3.9-IV0",
    "4.0-IV0", "4.0-IV1", "4.0-IV2", "4.0-IV3", "4.1-IV0", "4.1-IV1", "4.2-IV0",
    "4.2-IV1", "4.3-IV0", "4.4-IV0", "4.4-IV1", "4.4-IV2"};

// A feature has `level` by default from this metadata.version on, and 0 before.
struct ReleaseDefault {
  const char* feature;
  int since;
  int level;
};
constexpr std::array<ReleaseDefault, 6> kReleaseDefaults = {
    {{"kraft.version", 21, 1},
     {"group.version", 22, 1},
     {"transaction.version", 24, 2},
     {"eligible.leader.replicas.version", 26, 1},
     {"share.version", 28, 1},
     {"streams.version", 29, 1}}};

struct FeatureOptions {
  ToolServers servers;
  std::string verb;
  std::vector<std::string> features;
  std::string metadata;
  std::string release;
  bool unsafe = false;
  bool dry_run = false;
};

std::string LevelText(const std::string& feature, int level) {
  if (feature != kMetadataVersionName) return std::to_string(level);
  if (level < 1 || level > std::ssize(kMetadataVersions))
    return absl::StrFormat("UNKNOWN %d", level);
  return std::string(kMetadataVersions.at(static_cast<size_t>(level) - 1));
}

// "4.3" is its last level.
absl::StatusOr<int> ParseMetadataVersion(const std::string& text) {
  for (size_t level = kMetadataVersions.size(); level > 0; --level) {
    const std::string_view name = kMetadataVersions.at(level - 1);
    if (name == text || name.substr(0, name.find('-')) == text) return static_cast<int>(level);
  }
  return absl::InvalidArgumentError(absl::StrFormat(
      "unknown metadata.version '%s'; the latest is %s", text, kMetadataVersions.back()));
}

void PrintFeatures(kafka::ApiVersionsResponse apis) {
  std::ranges::sort(apis.supported_features, {}, [](const auto& one) { return one.name; });
  for (const auto& feature : apis.supported_features) {
    int level = 0;
    for (const auto& one : apis.finalized_features) {
      if (one.name == feature.name) level = one.max_version_level;
    }
    PrintLine(absl::StrFormat(
        "Feature: %-40s  SupportedMinVersion: %-15s  SupportedMaxVersion: %-15s  "
        "FinalizedVersionLevel: %-15s  Epoch: %s",
        feature.name, LevelText(feature.name, feature.min_version),
        LevelText(feature.name, feature.max_version), LevelText(feature.name, level),
        apis.finalized_features_epoch < 0 ? "-" : std::to_string(apis.finalized_features_epoch)));
  }
}

absl::StatusOr<std::map<std::string, int>> WantedLevels(const FeatureOptions& options,
                                                        const kafka::ApiVersionsResponse& apis) {
  std::map<std::string, int> levels;
  if (!options.metadata.empty() || !options.release.empty()) {
    Q_ASSIGN_OR_RETURN(levels[kMetadataVersionName],
                       ParseMetadataVersion(options.metadata + options.release));
  }
  for (const ReleaseDefault& one : kReleaseDefaults) {
    if (options.release.empty() ||
        std::ranges::none_of(apis.supported_features,
                             [&one](const auto& known) { return known.name == one.feature; }))
      continue;
    const int level = levels[kMetadataVersionName] >= one.since ? one.level : 0;
    if (level > 0 || options.verb == "downgrade") levels[one.feature] = level;
  }
  for (const std::string& text : options.features) {
    const size_t equals = text.find('=');
    int level = 0;
    const bool is_valid = options.verb == "disable"
                              ? equals == std::string::npos
                              : equals != std::string::npos &&
                                    absl::SimpleAtoi(text.substr(equals + 1), &level) &&
                                    level >= 0 && level <= INT16_MAX;
    if (!is_valid)
      return absl::InvalidArgumentError(absl::StrFormat(
          "--feature %s: %s expected", text, options.verb == "disable" ? "a name" : "name=level"));
    if (!levels.emplace(text.substr(0, equals), level).second)
      return absl::InvalidArgumentError("a feature is given twice: " + text);
  }
  if (levels.empty()) return absl::InvalidArgumentError("give at least one feature");
  return levels;
}

absl::Status ChangeFeatures(AdminClient& client, const FeatureOptions& options,
                            const kafka::ApiVersionsResponse& apis) {
  if (std::ranges::none_of(apis.api_keys, [](const auto& one) {
        return kafka::ApiKey{one.api_key} == kafka::ApiKey::kUpdateFeatures;
      }))
    return absl::InvalidArgumentError(
        "this listener only describes features; use --bootstrap-server");
  Q_ASSIGN_OR_RETURN(const auto levels, WantedLevels(options, apis));
  const FeatureChange downgrade =
      options.unsafe ? FeatureChange::kUnsafeDowngrade : FeatureChange::kSafeDowngrade;
  const auto response = UpdateFeatures(
      client, levels, options.verb == "upgrade" ? FeatureChange::kUpgrade : downgrade,
      options.dry_run);
  if (!response.ok() && !kafka::CarriedError(response.status())) return response.status();
  size_t failed = 0;
  for (const auto& [name, level] : levels) {
    absl::Status status = response.status();
    for (size_t i = 0; response.ok() && i < response->results.size(); ++i) {
      if (response->results[i].feature == name) status = CheckAnswer(response->results[i]);
    }
    failed += status.ok() ? 0 : 1;
    const std::string to = options.verb == "disable" ? "" : absl::StrFormat(" to %d", level);
    PrintLine(status.ok() ? absl::StrFormat("%s %s %sd%s.", name,
                                            options.dry_run ? "can be" : "was", options.verb, to)
                          : absl::StrFormat("%s not %s %s%s. %s", options.dry_run ? "Can" : "Could",
                                            options.verb, name, to, status.message()));
  }
  if (failed == 0) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrFormat("%d out of %d operation(s) failed.", failed, levels.size()));
}

absl::Status RunFeatures(const FeatureOptions& options) {
  std::string cluster_id;
  Q_ASSIGN_OR_RETURN(const auto client, ConnectTool(options.servers, &cluster_id));
  Q_ASSIGN_OR_RETURN(auto apis, DescribeFeatures(*client));
  if (options.verb != "describe") return ChangeFeatures(*client, options, apis);
  PrintFeatures(std::move(apis));
  return absl::OkStatus();
}

void AddFeatureCommand(Command tool, const std::string& verb, const std::string& sentence) {
  const auto options = std::make_shared<FeatureOptions>();
  options->verb = verb;
  Command command = tool.AddCommand(verb, sentence);
  AddToolServers(command, &options->servers);
  command.OnRun([options] {
    const absl::Status status = RunFeatures(*options);
    return status.ok() ? +kExitDone
                       : ReportUnreached("kafka-features " + options->verb, status,
                                         options->servers.client);
  });
  if (verb == "describe") return;
  const Option feature = command.Add(
      "--feature", &options->features,
      verb == "disable" ? "A feature's name; may be repeated" : "name=level; may be repeated");
  command.AddFlag("--dry-run", &options->dry_run, "Only check the change");
  if (verb != "upgrade") command.AddFlag("--unsafe", &options->unsafe, "Even if metadata is lost");
  if (verb == "disable") return;
  const Option metadata =
      command.Add("--metadata", &options->metadata, "The metadata.version, such as 4.4");
  command
      .Add("--release-version", &options->release,
           "Set all features to the defaults of this release")
      .Excludes(feature)
      .Excludes(metadata);
}

}  // namespace

void RegisterKafkaFeatures(Command app) {
  const Command tool =
      app.AddCommand("kafka-features",
                     "Show and change feature levels, with the flags and output of Kafka's tool");
  AddFeatureCommand(tool, "describe", "Show the supported and finalized levels");
  AddFeatureCommand(tool, "upgrade", "Raise feature levels");
  AddFeatureCommand(tool, "downgrade", "Lower feature levels");
  AddFeatureCommand(tool, "disable", "Set feature levels to 0");
}

}  // namespace quorate
