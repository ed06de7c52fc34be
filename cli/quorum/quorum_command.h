// cli/quorum/quorum_command.h
//
// quorate quorum
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterQuorumCommand(Command app);

}  // namespace quorate
