// cli/metadata/decision_printer.h
//
// `quorate metadata log` with one line for each decision.
#pragma once

#include "absl/status/status.h"
#include "cli/metadata/log_request.h"
#include "cli/shared/metadata_source.h"
#include "history/metadata_past.h"

namespace quorate {

// Prints the newest decision first, and reads older ones only as the pager takes them. With
// --follow, it prints the last ones oldest first, and then the new ones.
// BLOCKS. ERRORS: as DecisionLog, CheckFilterNames, OutputPager and FinishReading.
absl::Status PrintDecisions(const LogRequest& request, const MetadataSource& source,
                            MetadataPast* past);

}  // namespace quorate
