// cli/cluster/format_command.h
//
// quorate format
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterFormatCommand(Command parent);

}  // namespace quorate
