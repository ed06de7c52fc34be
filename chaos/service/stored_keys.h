// chaos/service/stored_keys.h
//
// Parses the output of --results-command: one line for each stored result, whose first column is
// the id of its input.
//
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "chaos/service/input_set.h"

namespace quorate::chaos {

// Returns the numbers of the inputs, of which the first `sent` are known. Up to `max_unknown` other
// keys are ignored, as are blank lines.
// ERRORS: kInvalidArgument, quoting the first unknown key's line.
absl::StatusOr<std::vector<int64_t>> ParseStoredKeys(const std::string& output,
                                                     const InputSet& inputs, int64_t sent,
                                                     size_t max_unknown);

}  // namespace quorate::chaos
