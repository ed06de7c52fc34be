// node/protection.h
//
// What a node does at its start so that there is no way around its logins, and what it says of the
// ways that its settings leave open.
#pragma once

#include <string>

#include "broker/http_auth/door_settings.h"
#include "node/config/server_config.h"

namespace quorate {

// Whom its console lets in. `cluster_id`: the node's.
DoorSettings MakeDoorSettings(const ServerConfig& config, const std::string& cluster_id);

// A listener that lists its own users stays closed to the SCRAM users of another one, as in Kafka.
bool PlainAcceptsScramUsers(const ServerConfig& config, const ListenerConfig& listener);
// False if every Kafka listener that takes their passwords also requires a certificate, unless the
// console has its own ssl.client.auth.
bool ConsoleAcceptsScramUsers(const ServerConfig& config);
// The same for a dedicated controller's console, which does not know the listeners: false if any
// of them requires a certificate.
bool AdmitsControllerConsoles(const ServerConfig& config);

// Says in the log where the network alone keeps others out.
void WarnOfOpenListeners(const ServerConfig& config);
// Says in the log which TLS settings the connections between nodes do not follow.
void WarnOfNodeTlsSettings(const ServerConfig& config);

// If the node asks anybody who he is, its directories are closed to the other users of the machine:
// they hold records, and what passwords are checked against. The owner's group keeps what it has.
// Where that cannot be done, the log says so. BLOCKS.
void CloseDirectories(const ServerConfig& config);

}  // namespace quorate
