// storage/inspect/log_check.h
//
// Checks the files of a log that no process has open, and repairs them. The check reads every
// batch, computes anew what is derived from batches, and compares.
//
// A repair keeps each undamaged batch at its offset. In place of lost records it puts a batch
// without records, as a compaction does, so that no offset is given out twice:
//
//   [0..9][damage][14..19]   ->   [0..9][10..13: empty][14..19]   and the file lost-10.bytes
//
// Calls BLOCK. Memory: one batch, the indexes of one segment, and the log's producers.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "storage/inspect/log_report.h"
#include "storage/inspect/stored_log.h"

namespace quorate {

// Writes nothing. Findings about the metadata log have no cure. ERRORS: as FileSystem.
absl::StatusOr<LogReport> CheckLog(FileSystem* files, const std::string& path,
                                   const StoredDirectory& around);

// For the log `name`, of which the log directory `directory` has no files: if its checkpoint says
// that there were records, the finding whose cure lets the log start again, empty.
std::optional<LogFinding> CheckMissingLog(FileSystem* files, const std::string& directory,
                                          const std::string& name);

// Applies the cures of `findings`, which are those of CheckLog or of a StoredDirectory at `path`.
// Each file is replaced atomically. DURABLE: when OK. ERRORS: as FileSystem.
absl::Status ApplyCures(FileSystem* files, const std::string& path,
                        const std::vector<LogFinding>& findings);

// Applies the cures of `report`, then brings the derived files in line with the changed segments.
// Returns what a check finds afterwards. It can be repeated after an error or a crash.
// DURABLE: when OK. ERRORS: as FileSystem.
absl::StatusOr<LogReport> RepairLog(FileSystem* files, const std::string& path,
                                    const StoredDirectory& around, const LogReport& report);

}  // namespace quorate
