// cli/help/help_commands.h
//
// The first page of the help, and the commands `help`, `version` and `completion`.
#pragma once

#include <string>

#include "cli/terminal/command_line.h"

namespace quorate {

// REQUIRES: all other commands are registered. `line` outlives the parse.
void RegisterHelpCommands(CommandLine* line, const std::string& version);

}  // namespace quorate
