// cli/cluster/cluster_commands.h
//
// The commands that set up, start and describe a cluster.
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterSetupCommands(Command app);    // format, config, storage, kafka-cluster
void RegisterReadyCommand(Command app);     // ready
void RegisterClusterCommands(Command app);  // cluster

// Each adds its commands below `cluster`.
void RegisterClusterInit(Command cluster);          // init
void RegisterClusterFacts(Command cluster);         // id, api-versions
void RegisterKeptClusterCommands(Command cluster);  // up, down, list

}  // namespace quorate
