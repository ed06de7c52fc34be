// chaos/runner/id_command.h
//
// Has the command of --match or --input-id say which ids the values of records hold.
//
// Composition root code.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cluster/kept_clusters.h"

namespace quorate {

// Returns what the command prints for each value. It gets all values at once, a line each. If it
// does not print a line for each, or if any value is binary, it gets one value per call.
// With `may_fail`, a value for which it fails has no ids.
// BLOCKS. ERRORS: kInvalidArgument, with the value and the command's output; `failed` gets its
// index.
absl::StatusOr<std::vector<std::string>> RunIdCommand(const std::string& option,
                                                      const std::string& command,
                                                      const std::vector<std::string>& values,
                                                      const KeptCluster& cluster, bool may_fail,
                                                      size_t* failed = nullptr);

}  // namespace quorate
