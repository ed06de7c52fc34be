// cli/simulate/simulate_command.h
//
// quorate simulate
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterSimulateCommand(Command app);

}  // namespace quorate
