// cli/security/as_node.h
#pragma once

#include "cli/terminal/command_line.h"
#include "cli/terminal/terminal.h"

namespace quorate {

// --as-node: how a command comes to the cluster when nobody can log in any more. Behind
// AddClientOptions, whose servers and login it replaces.
void AddAsNode(Command command, ClientOptions* options);

}  // namespace quorate
