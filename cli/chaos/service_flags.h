// cli/chaos/service_flags.h
//
// The options that describe a service to `quorate chaos run` and `sweep`, and its input file.
//
// Composition root code.
#pragma once

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "chaos/service/expectation.h"
#include "cli/terminal/command_line.h"

namespace quorate {

// For the end of a command's help.
inline constexpr char kServiceHelp[] =
    "The cluster address is in $BOOTSTRAP_SERVERS and replaces {bootstrap} in commands.\n"
    "Each try gets an empty directory {folder}, a free {port}, and a unique name {try}.\n";

// `config` gets the path of --config.
void AddServiceOptions(Command command, chaos::ServiceOptions* options, std::string* config);

// What reports call the application.
std::string SubjectOf(const std::string& config, const chaos::ServiceOptions& options);

// Reads the input file and the inputs' ids. Numbered inputs end at `enough` if they need ids.
// BLOCKS. REQUIRES: the options are checked. ERRORS: kInvalidArgument; as ReadLines.
absl::Status LoadInputs(int64_t enough, chaos::ServiceUnderTest* service);

}  // namespace quorate
