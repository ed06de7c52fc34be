// backup/prune.h
//
// Deletes old backups: first their manifests, and then the chunks that nothing else names. A crash
// in between leaves only unused chunks, which the next run deletes.
//
// Calls BLOCK.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "backup/repository.h"
#include "base/blocking_pool.h"

namespace quorate {

// A backup stays if either rule keeps it. The newest one always stays. So does the last complete
// one, if a cluster was restored without some topics' records.
struct PruneOptions {
  int keep = 1;
  std::optional<WallMillis> keep_since = std::nullopt;
  bool keeps_complete = true;
  bool dry_run = false;
  BlockingPool* pool = nullptr;  // may be null
  std::function<bool()> is_interrupted = nullptr;
};

// What was deleted, or would be.
struct PruneResult {
  std::vector<std::string> deleted;  // ids
  int64_t kept = 0;
  int64_t chunks = 0;
  int64_t bytes = 0;
  // The partitions of the newest backup that may hold records which the source has deleted.
  std::vector<std::string> with_deleted_records;
  // The backups that stay against the rules, by id, each with a partition that later ones lack.
  std::map<std::string, std::string> last_complete;
  bool has_unfinished_run = false;  // whose chunks stay
};

// Takes the lock unless it is a dry run.
// ERRORS: kDataLoss, before any change, if a backup that would stay is corrupt; kCancelled.
absl::StatusOr<PruneResult> PruneBackups(const BackupRepository& repository,
                                         const PruneOptions& options);

}  // namespace quorate
