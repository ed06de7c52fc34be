// storage/verify/corrupt_range.h
//
// Finds where the log continues after a flushed batch that is corrupt.
//
//   [0,20)[20,35)[3#,5#)[50,60)        the range has the offsets [35,50)
//
// Thread-compatible. Calls BLOCK.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/status/statusor.h"
#include "base/ids.h"
#include "storage/log_types.h"
#include "storage/segment.h"

namespace quorate {

// The range at byte `position` of `segment`, where a batch with offset `first` should be but is
// invalid for the reason `why`. It ends at the next valid batch, or else with the file and at
// `flushed`. `flushed`: the end of the segment's flushed offsets. Returns nullopt if only zeros
// follow, or if the next valid batch does not fit. REQUIRES: first < flushed. ERRORS: as File.
absl::StatusOr<std::optional<CorruptRange>> FindCorruptRange(const Segment& segment,
                                                             int64_t position, Offset first,
                                                             Offset flushed, std::string_view why);

}  // namespace quorate
