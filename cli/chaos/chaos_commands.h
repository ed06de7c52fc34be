// cli/chaos/chaos_commands.h
//
// quorate chaos
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterChaosCommands(Command app);

}  // namespace quorate
