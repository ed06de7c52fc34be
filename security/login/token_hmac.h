// security/login/token_hmac.h
//
// The secret of a delegation token, as Apache Kafka derives it.
//
// Pure.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

// HMAC-SHA-512.
std::string TokenHmac(std::string_view secret_key, std::string_view token_id);

}  // namespace quorate
