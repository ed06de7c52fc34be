// cli/metadata/state_tables.h
//
// The text output of `quorate metadata cat`.
#pragma once

#include "history/past_answers.h"

namespace quorate {

enum class StateFormat {
  kNative,
  // For kafka-metadata-shell, whose output stays the same from release to release, because scripts
  // parse it: every entry, with its own first line and column names.
  kKafkaShell,
};

// Prints the state's position in the log, and a table for each run of parts with the same fields.
void PrintStateTables(const PastState& state, StateFormat format);

}  // namespace quorate
