// node/empty_directories.h
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/random.h"
#include "node/config/server_config.h"
#include "security/login/scram_user.h"

namespace quorate {

// Formats those of the node's directories that are not formatted yet: for the cluster that the
// others belong to or, if there are no others, for `cluster_id`; an empty one stands for
// kDefaultClusterId. Returns a line for each thing that a user should know of.
// ERRORS: kInvalidArgument if the node is a controller whose first voters nobody configured; as
// FormatDirectories and FindMetadataPlace.
// DURABLE: when OK.
absl::StatusOr<std::vector<std::string>> FormatEmptyDirectories(
    FileSystem& files, const ServerConfig& config, const std::string& cluster_id, Random& random,
    const std::vector<ScramUser>& first_users = {});

}  // namespace quorate
