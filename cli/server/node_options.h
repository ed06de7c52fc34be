// cli/server/node_options.h
//
// What the commands for one node have in common: where its settings are said.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cli/terminal/command_line.h"
#include "metadata/config/properties.h"
#include "node/config/server_config.h"

namespace quorate {

struct NodeOptions {
  std::string file;               // server.properties; may be empty with from_environment
  bool from_environment = false;  // KAFKA_* variables count as well, and win over the file
  std::vector<std::string> defaults;
  std::vector<std::string> overrides;
  bool strict = false;
  bool formats = false;  // new directories are formatted automatically
};

// A command line without a file and without --config-from-env is refused. `options` outlives the
// parse.
void AddNodeOptions(Command command, NodeOptions* options);

// --default alone.
void AddDefaultOption(Command command, std::vector<std::string>* defaults);

// What this process was given: "NAME=value" each.
std::vector<std::string> EnvironmentVariables();

// All settings, in the order in which they count.
// ERRORS: kInvalidArgument; as FileSystem::ReadFile.
absl::StatusOr<std::vector<Property>> ReadNodeSettings(
    const NodeOptions& options, std::vector<std::string>* warnings = nullptr);

// For a node that is about to be its own quorum without having been told so. If something suggests
// that it has peers, a formatted node gets a warning. ERRORS: kInvalidArgument for a new one.
absl::Status CheckMayBeAlone(FileSystem& files, const ServerConfig& config,
                             const std::vector<Property>& settings,
                             std::vector<std::string>* warnings);

// What they come to, with the warnings; listeners without a host have no name yet (NameOwnHost).
absl::StatusOr<ServerConfig> BuildNodeConfig(const NodeOptions& options,
                                             std::vector<std::string>* warnings);

// What a server makes of them before it looks at its directories. Says the warnings on stderr.
absl::StatusOr<ServerConfig> ReadNodeConfig(const NodeOptions& options);

}  // namespace quorate
