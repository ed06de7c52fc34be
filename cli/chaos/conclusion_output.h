// cli/chaos/conclusion_output.h
//
// What `chaos verify` and the cluster test of `chaos run` print and write at their end.
#pragma once

#include <cstddef>
#include <string>

#include "absl/status/status.h"
#include "chaos/verify/conclusion.h"
#include "cli/chaos/chaos_verdict.h"
#include "cli/shared/metadata_source.h"

namespace quorate {

// Adds the offsets of the metadata records to the events. Most users of Apache Kafka may not read
// its log, so a failure is reported only if they have named the controllers. BLOCKS.
void AddMetadataOffsets(MetadataAddress place, verify::Observation* observation);

// Prints a table of the `most` longest gaps, in the order of time.
void PrintGaps(const verify::Conclusion& conclusion, size_t most);
// Prints what was not checked, and why the test is inconclusive.
void PrintDoubts(const verify::Observation& observation);

// Writes the files that `options` ask for. ERRORS: as FileSystem.
absl::Status WriteReports(const ReportOptions& options, const verify::Conclusion& conclusion);

int ExitCodeOf(chaos::TestOutcome outcome);

}  // namespace quorate
