// cli/chaos/replayed_plan.h
//
// The plan of `quorate chaos run --replay`.
//
// Composition root code; calls BLOCK.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "chaos/incident_plan.h"
#include "cli/terminal/command_line.h"

namespace quorate {

// What the command line says of a replay.
struct ReplayOptions {
  std::string source;  // a directory, a file or host:port,...; empty: no replay
  std::string from;
  std::string to;
  std::string session_timeout;
};

void AddReplayOptions(Command run, ReplayOptions* options);

// `command_config` is for a running cluster. ERRORS: kOutOfRange if the range is empty, has no
// incident, or would take more than an hour; as OpenPast.
absl::StatusOr<chaos::IncidentScript> ReadReplay(const ReplayOptions& options,
                                                 const std::string& command_config);

}  // namespace quorate
