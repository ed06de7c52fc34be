// cli/quorum/quorum_options.h
//
// What the commands under `quorate quorum` have in common: whom they ask.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/network.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/terminal.h"

namespace quorate {

struct QuorumOptions {
  ClientOptions client;
  std::string controllers;
  std::string config_file;
};

// Adds the options of ClientOptions, --config and --controllers.
void AddQuorumOptions(Command command, QuorumOptions* options);

// The controllers that were given; none means that a broker is to be asked.
// ERRORS: kInvalidArgument; as LoadServerConfig.
absl::StatusOr<std::vector<Endpoint>> ControllersOf(const QuorumOptions& options);

// What to try if controllers closed the connection, as those that require TLS do; else empty.
std::string ControllerTlsHint(const absl::Status& status);

// add-voter, remove-voter, upgrade.
void RegisterVoterCommands(Command quorum);

// rescue.
void RegisterRescueCommand(Command quorum);
// rejoin.
void RegisterRejoinCommand(Command quorum);

}  // namespace quorate
