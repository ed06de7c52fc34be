// cli/security/security_commands.h
//
// quorate security, quorate user, quorate acl, quorate token
#pragma once

#include <vector>

#include "absl/status/status.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/terminal.h"
#include "security/rights/acl.h"

namespace quorate {

void RegisterSecurityCommands(Command app);
void RegisterUserCommands(Command app);
void RegisterAclCommands(Command app);
void RegisterTokenCommands(Command app);

// Rejects ACLs that could never match, and warns of those that probably will not.
absl::Status CheckNewAcls(const std::vector<Acl>& acls, const ClientOptions& client);

}  // namespace quorate
