// backup/complete_backups.h
//
// A restore with --topic leaves the other topics empty at their end offsets, so the backups of the
// new cluster lack those records. The manifests show that: the first backup of
// another cluster has a partition that begins exactly where it ends in the restored backup. Once
// retention has moved that log start, it would have deleted the missing records too.
//
// Calls BLOCK.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "backup/repository.h"

namespace quorate {

// Returns the last backup before each such restore, and the restored one. Each name has a partition
// whose records the later backups lack. `names` are in order; corrupt manifests are skipped.
// ERRORS: as BackupRepository::Read, and those of `proceed`, which is called before each manifest.
absl::StatusOr<std::map<std::string, std::string>> FindLastCompleteBackups(
    const BackupRepository& repository, const std::vector<std::string>& names,
    const std::function<absl::Status()>& proceed);

}  // namespace quorate
