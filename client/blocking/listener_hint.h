// client/blocking/listener_hint.h
//
// Finds out why a listener closes a client's connections. A listener with another security protocol
// sends no error, so this connects again and checks how far it gets. It sends no password.
#pragma once

#include <string>

#include "client/blocking/admin_client.h"

namespace quorate {

// "; the listener probably requires ...", to append to an error. Empty if `security` seems to fit.
// BLOCKS: for two connections, at most a second for each step.
std::string ListenerHint(const Endpoint& server, const ClientSecurity& security, int timeout_ms);

// Whether `status` has such a hint: a server is running there, and retrying does not help.
bool HasListenerHint(const absl::Status& status);

}  // namespace quorate
