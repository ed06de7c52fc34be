// diagnosis/unclean_elections.h
//
// A partition looks healthy again after an unclean election. Only the metadata log remembers that
// it may have lost records.
//
// Calls BLOCK.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "diagnosis/finding/finding.h"
#include "history/metadata_past.h"

namespace quorate {

// Those in the last day of the log, with one finding for each new leader. `subject` is orders or
// orders/3, or empty for all topics. ERRORS: as MetadataPast::FromOldest.
absl::StatusOr<WhyFindings> UncleanElections(MetadataPast* past, const std::string& subject);

}  // namespace quorate
