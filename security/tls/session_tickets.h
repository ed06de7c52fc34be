// security/tls/session_tickets.h
//
// A resumed TLS session keeps the identity of its first handshake. So each ticket says when the
// client's certificate chain expires, and is ignored from then on. Source: RFC 8446, 4.6.1.
#pragma once

struct ssl_ctx_st;

namespace quorate {

// Has a server's context issue and accept such tickets.
void UseExpiringTickets(ssl_ctx_st* context);

}  // namespace quorate
