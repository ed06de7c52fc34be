// cli/security/user_connections.h
//
// The open connections of a user on all brokers. Everything goes through one connection, so it
// also works after users have revoked their own passwords.
//
// Calls BLOCK.
#pragma once

#include <string>

#include "cli/terminal/terminal.h"
#include "client/blocking/admin_client.h"

namespace quorate {

// Closes them and says so; returns the exit code, kExitPartly if a broker was not reached. The
// result goes to stderr if `is_side_effect`.
int DisconnectPrincipal(AdminClient& admin, const ClientOptions& client,
                        const std::string& principal, bool is_side_effect);

// Says on stderr by what the user still has access after a password was revoked.
void WarnOfRemainingAccess(AdminClient& admin, const ClientOptions& client,
                           const std::string& principal);

}  // namespace quorate
