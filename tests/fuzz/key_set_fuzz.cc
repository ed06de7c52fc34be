// Fuzzes JSON Web Key Sets. No key that is accepted may verify a made-up signature.
#include <cstdint>
#include <string>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "security/oauth/jwks.h"

namespace quorate {

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  QCHECK(LoadCjose().ok());
  const auto keys = ParseJwks(std::string(reinterpret_cast<const char*>(data), size));
  if (!keys.ok()) return 0;
  for (const auto& [algorithm, bytes] : {std::pair("RS256", 256), {"PS256", 256}, {"ES256", 64}}) {
    const std::string token =
        absl::WebSafeBase64Escape(absl::StrFormat(R"({"alg":"%s"})", algorithm)) + ".e30." +
        absl::WebSafeBase64Escape(std::string(bytes, 's'));
    QCHECK(absl::IsNotFound(ValidateJwt(token, **keys, {}, 0).status()));
  }
  return 0;
}

}  // namespace quorate
