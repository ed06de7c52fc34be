// cli/terminal/text_file.h
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace quorate {

// The lines of a text that a person saved: with any line ends, with or without a byte-order mark.
// ERRORS: as FileSystem; kInvalidArgument for what is neither UTF-8 nor UTF-16, kResourceExhausted
// above 256 MiB.
absl::StatusOr<std::vector<std::string>> ReadLines(const std::string& path);

}  // namespace quorate
