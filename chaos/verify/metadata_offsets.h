// chaos/verify/metadata_offsets.h
#pragma once

#include "absl/status/status.h"
#include "chaos/verify/observation.h"
#include "history/metadata_past.h"

namespace quorate::verify {

// Sets the metadata offset of each change of a leader or an ISR that the log still has.
// BLOCKS. ERRORS: as MetadataPast.
absl::Status FindMetadataOffsets(MetadataPast& past, Observation* observation);

}  // namespace quorate::verify
