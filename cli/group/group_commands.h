// cli/group/group_commands.h
//
// quorate group
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterGroupCommands(Command app);

}  // namespace quorate
