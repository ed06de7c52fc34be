#include "cli/server/node_options.h"

#include <unistd.h>

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "node/automatic_voters.h"
#include "node/config/environment.h"
#include "node/config/image_security.h"
#include "node/config/image_variables.h"
#include "node/config/signs_of_peers.h"
#include "node/node_directory.h"
#include "node/node_settings.h"
#include "node/own_host.h"

namespace quorate {
namespace {

constexpr size_t kMostFileBytes = 1 << 20;

// A KAFKA_* variable that only a config provider reads is not a setting, and may be a secret.
void DropProviderVariables(std::vector<Property>* settings) {
  std::string values;
  for (const Property& one : *settings) values += one.value;
  std::erase_if(*settings, [&values](const Property& one) {
    return one.source.starts_with("KAFKA_") && !one.key.starts_with("listener.name.") &&
           NodeSettings().Find(one.key) == nullptr &&
           values.find(":" + one.source + "}") != std::string::npos;
  });
}

}  // namespace

void AddDefaultOption(Command command, std::vector<std::string>* defaults) {
  command.Add("--default", defaults,
              "key=value, used if neither the file nor the environment sets the key");
}

void AddNodeOptions(Command command, NodeOptions* options) {
  Option file = command.Add("file", &options->file, "server.properties");
  command.AddFlag(
      "--config-from-env", &options->from_environment,
      "Also read settings from environment variables, as Apache Kafka images do: KAFKA_NODE_ID=1 "
      "sets node.id=1 and overrides the file, which becomes optional");
  AddDefaultOption(command, &options->defaults);
  command.Add("--override", &options->overrides, "key=value, overrides all other sources");
  command.AddFlag("--strict-config", &options->strict, "Treat configuration warnings as errors");
  command.RequireIf(file, [options] { return !options->from_environment; });
}

std::vector<std::string> EnvironmentVariables() {
  std::vector<std::string> variables;
  for (char** at = environ; at != nullptr && *at != nullptr; ++at) variables.emplace_back(*at);
  return variables;
}

absl::StatusOr<std::vector<Property>> ReadNodeSettings(const NodeOptions& options,
                                                       std::vector<std::string>* warnings) {
  PosixFileSystem files;
  Q_ASSIGN_OR_RETURN(
      std::vector<Property> settings,
      SettingsOfJaasFile(files, EnvironmentVariables(), options.from_environment, warnings));
  if (!options.file.empty()) {
    Q_ASSIGN_OR_RETURN(const std::string text, files.ReadFile(options.file, kMostFileBytes));
    Q_ASSIGN_OR_RETURN(const std::vector<Property> said, ParseProperties(text, options.file));
    settings.insert(settings.end(), said.begin(), said.end());
  }
  std::vector<Property> overrides;
  for (const std::string& text : options.overrides) {
    Q_ASSIGN_OR_RETURN(Property setting, ParseSetting("--override", text));
    overrides.push_back(std::move(setting));
  }
  if (options.from_environment) {
    const std::vector<Property> variables = SettingsIn(EnvironmentVariables());
    settings.insert(settings.end(), variables.begin(), variables.end());
    DropProviderVariables(&settings);
    TranslateImageVariables(&settings);
    Q_RETURN_IF_ERROR(TranslateImageSecurity(files, &settings, warnings));
    DropIdleImageVariables(&settings, warnings);
  }
  Q_RETURN_IF_ERROR(AddDefaults(options.defaults, &settings));
  if (options.from_environment) {
    std::vector<Property> written = settings;
    written.insert(written.end(), overrides.begin(), overrides.end());
    Q_RETURN_IF_ERROR(CheckProtectionHasListener(WithoutShell(written)));
    Q_RETURN_IF_ERROR(CompleteSettings(&settings));
  }
  settings.insert(settings.end(), overrides.begin(), overrides.end());
  return settings;
}

absl::Status CheckMayBeAlone(FileSystem& files, const ServerConfig& config,
                             const std::vector<Property>& settings,
                             std::vector<std::string>* warnings) {
  const std::string sign = SignOfPeers(WithoutShell(settings), EnvironmentVariables());
  if (sign.empty()) return absl::OkStatus();
  const bool is_new = std::ranges::all_of(config.AllDirectories(), [&files](const auto& directory) {
    return absl::IsNotFound(ReadDirectoryIdentity(files, directory).status());
  });
  if (!is_new) {
    warnings->push_back(absl::StrFormat(
        "no setting names other controllers, but %s: unless voters were added later, this node is "
        "a cluster of its own",
        sign));
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(absl::StrFormat(
      "no setting names other controllers, but %s: this node would be a cluster of its own. Set "
      "controller.quorum.voters (KAFKA_CONTROLLER_QUORUM_VOTERS) to ID@HOST:PORT of each "
      "controller, or of this one alone if that is what you want; a dynamic quorum takes "
      "quorate.initial.controllers",
      sign));
}

absl::StatusOr<ServerConfig> BuildNodeConfig(const NodeOptions& options,
                                             std::vector<std::string>* warnings) {
  Q_ASSIGN_OR_RETURN(const std::vector<Property> settings, ReadNodeSettings(options, warnings));
  PosixFileSystem files;
  Q_ASSIGN_OR_RETURN(ServerConfig config,
                     BuildServerConfig(NodeSettings(), settings,
                                       options.file.empty() ? "KAFKA_* variables" : options.file,
                                       warnings, ProviderSources::Of(files)));
  const bool has_fallen_back = config.Where("controller.quorum.voters") == kCompletedSetting;
  if (has_fallen_back || (options.formats && IsOwnQuorumOnLoopback(config)))
    Q_RETURN_IF_ERROR(CheckMayBeAlone(files, config, settings, warnings));
  return config;
}

absl::StatusOr<ServerConfig> ReadNodeConfig(const NodeOptions& options) {
  std::vector<std::string> warnings;
  absl::StatusOr<ServerConfig> config = BuildNodeConfig(options, &warnings);
  if (config.ok()) NameOwnHost(&*config, LookUpOwnHost, &warnings);
  for (const std::string& warning : warnings) {
    SayOnStderr(absl::StrFormat("warning: %s", warning));
  }
  if (config.ok() && options.strict && !warnings.empty()) {
    return absl::InvalidArgumentError("--strict-config, and there are warnings");
  }
  return config;
}

}  // namespace quorate
