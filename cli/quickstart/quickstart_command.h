// cli/quickstart/quickstart_command.h
//
// quorate quickstart
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterQuickstartCommand(Command app);

}  // namespace quorate
