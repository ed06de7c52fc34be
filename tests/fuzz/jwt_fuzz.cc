// Fuzzes OAUTHBEARER messages and JWTs. An input is used as a message, and as the header, claims
// and signature of a token, on a line each.
#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"
#include "base/check.h"
#include "security/oauth/bearer_message.h"
#include "security/oauth/jwks.h"

namespace quorate {
namespace {

// Lets the fuzzer reach the claims.
struct AnySignature final : KeySet {
  absl::Status Verify(const SignedJwt& /*jwt*/) const override { return absl::OkStatus(); }
};

void FuzzToken(const std::string& token) {
  static const auto kKeys =
      ParseJwks(R"({"keys":[{"kty":"RSA","e":"AQAB","n":")" +
                absl::WebSafeBase64Escape(std::string(256, '\xe7')) + R"("}]})")
          .value();
  QCHECK(!ValidateJwt(token, *kKeys, {}, 0).ok());
  const auto identity = ValidateJwt(token, AnySignature(), {"idp", {"kafka"}}, 100'000);
  if (!identity.ok()) return;
  QCHECK(!identity->subject.empty());
  QCHECK_GT(identity->expiry_ms, 70'000);
  QCHECK(UnverifiedExpiryOf(token) == identity->expiry_ms);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string input(reinterpret_cast<const char*>(data), size);
  if (const auto message = ParseBearerMessage(input); message.ok()) FuzzToken(message->token);
  std::string token;
  for (const absl::string_view part : absl::StrSplit(input, absl::MaxSplits('\n', 2)))
    token += "." + absl::WebSafeBase64Escape(part);
  FuzzToken(token.erase(0, 1));
  return 0;
}

}  // namespace quorate
