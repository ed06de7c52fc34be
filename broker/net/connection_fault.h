// broker/net/connection_fault.h
//
// ConnectionFault: why a client's connection could not be used, before any request was read.
//
// Pure.
#pragma once

#include <string_view>

namespace quorate {

enum class ConnectionFault {
  kTooMany,       // max.connections, or max.connections.per.ip
  kTls,           // it begins to encrypt, and the listener does not
  kHttp,          // it speaks HTTP
  kTooLarge,      // a request above socket.request.max.bytes
  kNotKafka,      // no request of the Kafka protocol
  kAuthenticate,  // it begins to log in, and the listener knows no login
  kNoTls,         // the listener encrypts, and the two do not get through the handshake
};

// By the first bytes of a frame whose size was refused; the size is a part of them.
ConnectionFault FaultOf(std::string_view head);

// A clause for the log: "it speaks TLS, and this listener does not".
std::string_view Describe(ConnectionFault fault);

}  // namespace quorate
