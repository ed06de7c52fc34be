// backup/restore/restore_replica.h
//
// Rebuilds the log of one replica from its batches, with indexes and producer state.
//
// Thread-safe for different partitions; BLOCKS.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "backup/restore/restore_plan.h"
#include "storage/log_types.h"

namespace quorate {

// Returns where the new log in `directory` begins and ends. DURABLE: when OK.
// ERRORS: as the source and Log.
absl::StatusOr<LogBounds> RestoreReplica(FileSystem& files, const std::string& directory,
                                         const RestoreSource& source, const RestorePlan& plan,
                                         const pb::BackupPartition& partition);

}  // namespace quorate
