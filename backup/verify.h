// backup/verify.h
//
// Finds the chunks of backups that are missing or corrupt.
//
// Calls BLOCK.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "backup/repository.h"
#include "base/blocking_pool.h"

namespace quorate {

// One object that cannot be used.
struct BackupProblem {
  BackupProblem(const pb::BackupPartition* of, const pb::BackupChunk& chunk,
                const absl::Status& why);
  BackupProblem() = default;
  // A sentence with all the fields.
  std::string Text() const;

  std::string object;
  std::string cause;
  std::string partition;  // empty for a manifest or the metadata
  int64_t first_offset = 0;
  int64_t last_offset = 0;
  std::vector<std::string> backups;  // the ids of all that need it
};

// Chunks that several backups share count once.
struct VerifyResult {
  int64_t chunks = 0;
  int64_t bytes = 0;
  std::vector<BackupProblem> problems;
};

// Calls `take` for every chunk; the partition of the metadata's chunk is null.
using ChunkVisitor =
    absl::FunctionRef<absl::Status(const pb::BackupPartition*, const pb::BackupChunk&)>;
absl::Status ForEachChunk(const pb::BackupManifest& manifest, ChunkVisitor take);

// Checks hashes, CRCs and offsets, or only names and sizes if `is_quick`. `pool` may be null.
absl::StatusOr<VerifyResult> VerifyBackups(const BackupRepository& repository,
                                           const std::vector<std::string>& names, bool is_quick,
                                           BlockingPool* pool);

// Fills in `backups` from all manifests that can be read.
absl::Status FindAffectedBackups(const BackupRepository& repository,
                                 std::vector<BackupProblem>* problems);

}  // namespace quorate
