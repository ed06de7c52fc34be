// cli/security/security_status.h
#pragma once

#include "cli/terminal/terminal.h"

namespace quorate {

// quorate security status: which certificates end when, what is still open, and who comes without a
// login. Returns the exit code.
int ShowSecurityStatus(const ClientOptions& client);

}  // namespace quorate
