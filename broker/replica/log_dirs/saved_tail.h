// broker/replica/log_dirs/saved_tail.h
//
// A follower that has to truncate committed records, as after an unclean election, first copies
// them into a directory beside its log. The directory stays until an operator deletes it.
//
// BLOCKS. On disk: broker/replica/FORMAT.md.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "base/uuid.h"
#include "storage/log.h"

namespace quorate {

// Copies the batches of `log` from the one that holds `from` to its end, and returns the path of
// their directory. A tail that was saved already is not copied again. DURABLE: when OK.
// ERRORS: as Log::Read and FileSystem; then nothing is left of the copy.
absl::StatusOr<std::string> SaveTail(FileSystem* files, const Log& log, const Uuid& topic,
                                     Offset from);

}  // namespace quorate
