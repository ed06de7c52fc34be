// storage/rewrite.h
//
// After a failed sync Linux keeps the pages and marks them clean, so they can be read although no
// later sync writes them. Bytes that an earlier process may have left in that state are therefore
// written again before they count as durable.
//
// All functions BLOCK.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"

namespace quorate {

// As File::Sync, for a caller whose next attempt writes all bytes again.
// ERRORS: kResourceExhausted for a lack of space, else kDataLoss.
absl::Status SyncRewritten(File& file);

// Writes the batches in bytes [begin, end) of a segment again, cuts off what follows them, and
// returns the open file.
// DURABLE: when OK. ERRORS: kResourceExhausted (it may be repeated), kDataLoss (also if a batch is
// no longer valid), else as FileSystem.
absl::StatusOr<std::shared_ptr<File>> RewriteBatches(FileSystem& files, const std::string& path,
                                                     int64_t begin, int64_t end);

}  // namespace quorate
