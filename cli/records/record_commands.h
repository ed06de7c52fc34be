// cli/records/record_commands.h
//
// quorate produce, quorate consume
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterProduceCommand(Command app);
void RegisterConsumeCommand(Command app);

}  // namespace quorate
