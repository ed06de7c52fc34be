// cli/chaos/chaos_config.h
//
// --config of `quorate chaos run` and `sweep`: a TOML file whose keys are the long options.
//
// Composition root code.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "chaos/service/service_options.h"
#include "cli/terminal/command_line.h"

namespace quorate {

// Gives `command`, which is "run" or "sweep" by `name`, the file's values for all options that the
// command line lacks. `service` holds those that AddServiceOptions has bound. Commands and paths in
// the file are relative to its directory.
// ERRORS: kInvalidArgument, naming the line; as ReadLines.
absl::Status ApplyChaosConfig(const std::string& path, Command command, const std::string& name,
                              chaos::ServiceOptions* service);

}  // namespace quorate
