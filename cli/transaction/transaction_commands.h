// cli/transaction/transaction_commands.h
//
// quorate transaction
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterTransactionCommands(Command app);

}  // namespace quorate
