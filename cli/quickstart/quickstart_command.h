// cli/quickstart/quickstart_command.h
//
// quorate quickstart
#pragma once

#include <string>

#include "cli/terminal/command_line.h"

namespace quorate {

// `program` is the path of `quorate` for the commands that it suggests. The nodes run OwnBinary().
void RegisterQuickstartCommand(Command app, const std::string& program);

}  // namespace quorate
