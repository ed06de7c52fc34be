// cli/backup/backup_commands.h
//
// quorate backup
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterBackupCommands(Command app);
void RegisterBackupCreate(Command backup);

}  // namespace quorate
