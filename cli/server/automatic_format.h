// cli/server/automatic_format.h
//
// The formatting of `quorate server --format-new` and `quorate format --auto`.
#pragma once

#include <sys/stat.h>

#include <string>

#include "absl/status/status.h"
#include "node/config/server_config.h"

namespace quorate {

// The umask of a process that writes what checks the passwords of users.
inline constexpr mode_t kOwnerAlone = S_IRWXG | S_IRWXO;

// Formats the directories that are new, and reports them on stderr. If `cluster_id` is empty, the
// settings, the environment or the default give one.
// BLOCKS, and ERRORS: as ChooseVotersAutomatically and FormatEmptyDirectories.
absl::Status FormatAutomatically(const ServerConfig& config, const std::string& cluster_id);

}  // namespace quorate
