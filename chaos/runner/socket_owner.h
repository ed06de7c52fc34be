// chaos/runner/socket_owner.h
//
// Tells which service of an application has opened a connection to a proxy. Services cannot get
// addresses of their own, because brokers advertise the same ones to all clients.
//
// Composition root code; thread-safe.
#pragma once

#include <string>

namespace quorate {

// In the environment of each of several services.
inline constexpr char kServiceVariable[] = "QUORATE_SERVICE";

// The value of that variable in the local process that has this TCP connection, or in the leader of
// its process group; empty if there is none. BLOCKS: reads /proc, for some milliseconds.
std::string ServiceOfConnection(int client_port, int proxy_port);

}  // namespace quorate
