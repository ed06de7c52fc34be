// cli/topic/topic_commands.h
//
// quorate topic
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterTopicCommands(CommandLine* line);
void RegisterTopicOffsets(Command topic);

}  // namespace quorate
