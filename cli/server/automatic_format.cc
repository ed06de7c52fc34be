#include "cli/server/automatic_format.h"

#include <optional>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_format.h"
#include "base/posix/posix_file_system.h"
#include "base/posix/posix_random.h"
#include "base/status_macros.h"
#include "cli/server/node_options.h"
#include "cli/terminal/output.h"
#include "metadata/config/config_text.h"
#include "node/automatic_voters.h"
#include "node/config/environment.h"
#include "node/config/image_security.h"
#include "node/config/initial_controllers.h"
#include "node/empty_directories.h"
#include "node/first_users.h"
#include "node/first_voters.h"
#include "node/node_settings.h"

namespace quorate {
namespace {

// Bitnami's image lets the users of its variables log in by SCRAM, too.
absl::StatusOr<std::vector<ScramUser>> FirstUsersOfImage(FileSystem& files,
                                                         const ServerConfig& config) {
  Q_ASSIGN_OR_RETURN(const auto passwords, PasswordsOfImage(files, EnvironmentVariables()));
  OpenSslSecretSource secrets;
  std::vector<ScramUser> users;
  for (const std::string& name : SplitList(config.Text("sasl.enabled.mechanisms"))) {
    const std::optional<ScramMechanism> mechanism = ScramMechanismOf(name);
    if (!mechanism) continue;
    for (const auto& [user, password] : passwords) {
      Q_ASSIGN_OR_RETURN(ScramUser made, MakeScramUser(user, *mechanism, password, secrets));
      users.push_back(std::move(made));
    }
  }
  return users;
}

}  // namespace

absl::Status FormatAutomatically(const ServerConfig& config, const std::string& cluster_id) {
  PosixFileSystem files;
  PosixRandom random;
  const std::string& configured = config.Text(kClusterIdKey);
  const std::string given = cluster_id.empty() ? ClusterIdIn(EnvironmentVariables()) : cluster_id;
  if (!configured.empty() && !given.empty() && given != configured) {
    return config.ErrorAt(kClusterIdKey, absl::StrFormat("%s differs from the given cluster id %s",
                                                         configured, given));
  }
  Q_ASSIGN_OR_RETURN(const std::vector<ScramUser> users, FirstUsersOfImage(files, config));
  if (!users.empty()) umask(kOwnerAlone);
  const auto choose = [&](const std::string& cluster) -> absl::StatusOr<FirstVoters> {
    // The wait can be long, and should not end with an error that is known now.
    for (const std::string& directory : config.AllDirectories())
      Q_RETURN_IF_ERROR(files.CreateDirectories(directory));
    Q_ASSIGN_OR_RETURN(FirstVoters first,
                       ChooseVotersAutomatically(files, config, cluster, random, SayOnStderr));
    if (first.voters.empty() || !config.Text(kInitialControllersKey).empty()) return first;
    std::vector<Property> settings = SettingsIn(EnvironmentVariables());
    for (const auto& [key, origin] : config.origins) {
      if (config.values.contains(key)) settings.push_back({key, config.Text(key), 0, origin});
    }
    std::vector<std::string> warnings;
    Q_RETURN_IF_ERROR(CheckMayBeAlone(files, config, settings, &warnings));
    for (const std::string& warning : warnings) SayOnStderr("warning: " + warning);
    return first;
  };
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> said,
                     FormatEmptyDirectories(files, config, configured.empty() ? given : configured,
                                            random, users, choose));
  for (const std::string& line : said) SayOnStderr(line);
  return absl::OkStatus();
}

}  // namespace quorate
