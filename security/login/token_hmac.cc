#include "security/login/token_hmac.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "base/check.h"

namespace quorate {

std::string TokenHmac(std::string_view secret_key, std::string_view token_id) {
  std::string hmac(EVP_MD_get_size(EVP_sha512()), '\0');
  QCHECK(HMAC(EVP_sha512(), secret_key.data(), static_cast<int>(secret_key.size()),
              reinterpret_cast<const unsigned char*>(token_id.data()), token_id.size(),
              reinterpret_cast<unsigned char*>(hmac.data()), nullptr) != nullptr);
  return hmac;
}

}  // namespace quorate
