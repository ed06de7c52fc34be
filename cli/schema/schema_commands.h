// cli/schema/schema_commands.h
//
// quorate schema
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterSchemaCommands(Command app);

}  // namespace quorate
