// cluster/runtime_directory.h
//
// The directory in which a user's local clusters announce themselves to the user's commands. Its
// contents are trusted, so no other user may be able to write to it.
#pragma once

#include <string>

#include "absl/status/statusor.h"

namespace quorate {

// ERRORS: kNotFound; kFailedPrecondition if it is not private.
absl::StatusOr<std::string> FindRuntimeDirectory();

// Creates it if it is missing. ERRORS: kInternal; kFailedPrecondition if it is not private.
absl::StatusOr<std::string> MakeRuntimeDirectory();

}  // namespace quorate
