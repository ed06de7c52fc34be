// security/tls/tls_error.h
//
// Why OpenSSL failed, in words for a person. Only the .cc files of security/tls include this.
#pragma once

#include <string>

namespace quorate {

// Is in the error of a handshake with a peer that speaks TLS and is not trusted.
inline constexpr char kPeerCertificateRejected[] = "the certificate of the other side is refused";

// The oldest error in this thread's queue, which is emptied; "unknown error" if there is none.
std::string TakeTlsError();

}  // namespace quorate
