// node/open_directories.h
#pragma once

#include <memory>
#include <vector>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "node/config/server_config.h"
#include "node/node_directory.h"

namespace quorate {

struct OpenedDirectories {
  NodeIdentity identity;
  std::vector<std::unique_ptr<FileLock>> locks;
};

// What a server does first: finds its metadata log, checks that all directories are its own, locks
// them, and reads what they remember. `config` says from then on where the metadata is.
// BLOCKS. ERRORS: as FindMetadataPlace, CheckDirectories and LockDirectories; kFailedPrecondition
// for two copies of one disk. Nothing was changed then.
absl::StatusOr<OpenedDirectories> OpenDirectories(FileSystem& files, ServerConfig* config,
                                                  Random& random);

}  // namespace quorate
