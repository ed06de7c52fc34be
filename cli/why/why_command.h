// cli/why/why_command.h
//
// quorate why, quorate doctor, quorate top
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterWhyCommand(Command app);
void RegisterDoctorCommand(Command app);
void RegisterTopCommand(Command app);

}  // namespace quorate
