// cli/cluster/node_options.h
//
// What the commands for one node have in common: where its settings are said.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cli/terminal/command_line.h"
#include "node/config/properties.h"
#include "node/config/server_config.h"

namespace quorate {

struct NodeOptions {
  std::string file;               // server.properties; may be empty with from_environment
  bool from_environment = false;  // KAFKA_* variables count as well, and win over the file
  std::vector<std::string> defaults;
  std::vector<std::string> overrides;
  bool strict = false;
};

// A command line without a file and without --config-from-env is refused. `options` outlives the
// parse.
void AddNodeOptions(Command command, NodeOptions* options);

// What this process was given: "NAME=value" each.
std::vector<std::string> EnvironmentVariables();

// All settings, in the order in which they count.
// ERRORS: kInvalidArgument; as FileSystem::ReadFile.
absl::StatusOr<std::vector<Property>> ReadNodeSettings(
    const NodeOptions& options, std::vector<std::string>* warnings = nullptr);

// What they come to, with the warnings; listeners without a host have no name yet (NameOwnHost).
absl::StatusOr<ServerConfig> BuildNodeConfig(const NodeOptions& options,
                                             std::vector<std::string>* warnings);

// What a server makes of them before it looks at its directories. Says the warnings on stderr.
absl::StatusOr<ServerConfig> ReadNodeConfig(const NodeOptions& options);

}  // namespace quorate
