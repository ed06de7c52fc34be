// cli/chaos/chaos_options.h
//
// What the commands under `quorate chaos` have in common: whom they tell.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "chaos/runner/chaos_control.h"
#include "cli/terminal/command_line.h"

namespace quorate {

struct ChaosOptions {
  ChaosControl control;
  std::string output = "table";
};

// Adds --control.
void AddChaosOptions(Command command, ChaosOptions* options);

// For a command whose own process is the proxy: what it logs goes to the terminal. Once.
void LogErrors();

// Prints why something was not done, and returns the exit code. `next`: a command that helps, if
// the control was reached; who reached none needs a cluster first.
int ReportChaos(const std::string& what, const absl::Status& status, const std::string& next = "");

void RegisterChaosEvents(Command chaos);   // do, clock
void RegisterChaosVerdict(Command chaos);  // verdict
void RegisterChaosRun(Command chaos);      // run
void RegisterChaosSweep(Command chaos);    // sweep
void RegisterChaosVerify(Command chaos);   // verify

}  // namespace quorate
