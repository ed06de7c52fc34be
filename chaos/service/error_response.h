// chaos/service/error_response.h
//
// What a dependency that is up, but cannot serve, responds to a call.
//
// Pure.
#pragma once

#include <string>
#include <string_view>

namespace quorate::chaos {

inline constexpr int kUnavailableStatus = 503;
inline constexpr char kErrorProtocols[] = "HTTP/1, PostgreSQL or Redis without TLS";

// `call` has the first bytes of a request. Returns an error in its protocol, after which the
// connection has to close; empty if the protocol is none of kErrorProtocols.
std::string ErrorResponseTo(std::string_view call, int http_status);

}  // namespace quorate::chaos
