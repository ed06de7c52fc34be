// broker/replica/wal/wal_recovery.h
//
// What a broker does with the write-ahead log that an earlier process has left in a log directory.
//
// BLOCKS.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/replica/log_dirs/checkpointed_offsets.h"
#include "broker/replica/log_dirs/log_dirs_env.h"

namespace quorate {

// Replays and removes the WAL, if there is one. Returns how far it knows the logs to be flushed.
// A WAL that is corrupt or missing is a disk fault. The directory's note then stops naming the last
// process, so that the controller treats its logs like those of an outdated disk, until a later
// start finds that WAL intact. REQUIRES: the broker has not registered.
// `others`: the log directories into which an operator may have moved logs.
// DURABLE: when OK. ERRORS: as FileSystem; the WAL then stays.
absl::StatusOr<CheckpointedOffsets::Offsets> RecoverWal(const LogDirsEnv& env,
                                                        const std::string& directory,
                                                        const std::vector<std::string>& others);

}  // namespace quorate
