// client/blocking/sasl_login.h
#pragma once

#include "absl/status/status.h"
#include "client/blocking/admin_client.h"
#include "client/blocking/client_security.h"

namespace quorate {

// Logs in over the fresh connection of `client`, by the mechanism that `security` names, or as the
// node whose keys it has; nothing happens where it names neither.
// BLOCKS. ERRORS: kInvalidArgument: the server refuses the login, or knows no such way; no other
// server has to be asked. As AdminClient::Call.
absl::Status LogIn(AdminClient& client, const ClientSecurity& security, int timeout_ms);

}  // namespace quorate
