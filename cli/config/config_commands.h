// cli/config/config_commands.h
//
// quorate config, quorate quota
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

// Those under `config` that ask a cluster: list, describe, set, unset.
void RegisterConfigCommands(Command config);
void RegisterQuotaCommands(Command app);

}  // namespace quorate
