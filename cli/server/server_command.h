// cli/server/server_command.h
//
// quorate server
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterServerCommand(Command app);

}  // namespace quorate
