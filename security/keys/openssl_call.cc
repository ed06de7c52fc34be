#include "security/keys/openssl_call.h"

#include <openssl/crypto.h>
#include <openssl/err.h>

namespace quorate {

OpenSslErrors::OpenSslErrors() { ERR_set_mark(); }

OpenSslErrors::~OpenSslErrors() { ERR_pop_to_mark(); }

std::string OpenSslErrors::Last() const {
  const char* reason = ERR_reason_error_string(ERR_peek_last_error());
  return reason == nullptr ? "OpenSSL gives no reason" : reason;
}

bool EqualInConstantTime(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace quorate
