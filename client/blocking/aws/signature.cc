#include "client/blocking/aws/signature.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "base/check.h"
#include "security/keys/sealing.h"

namespace quorate {
namespace {

constexpr char kAwsAlgorithm[] = "AWS4-HMAC-SHA256";

std::string HmacSha256(const std::string& key, absl::string_view text) {
  std::string hmac(EVP_MD_get_size(EVP_sha256()), '\0');
  QCHECK(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
              reinterpret_cast<const unsigned char*>(text.data()), text.size(),
              reinterpret_cast<unsigned char*>(hmac.data()), nullptr) != nullptr);
  return hmac;
}

}  // namespace

std::string EncodeForAws(std::string_view text, bool keeps_slashes) {
  std::string encoded;
  for (const char c : text) {
    const bool is_kept =
        absl::ascii_isalnum(c) || absl::StrContains("-._~", c) || (keeps_slashes && c == '/');
    encoded += is_kept ? std::string(1, c) : absl::StrFormat("%%%02X", static_cast<uint8_t>(c));
  }
  return encoded;
}

std::string PresignedUrl(const AwsAction& action, const AwsCredentials& credentials, WallMillis now,
                         Millis lifetime) {
  const std::string time =
      absl::FormatTime("%Y%m%dT%H%M%SZ", absl::FromUnixMillis(now), absl::UTCTimeZone());
  const std::string scope = absl::StrFormat("%s/%s/%s/aws4_request", time.substr(0, time.find('T')),
                                            action.region, action.service);
  std::map<std::string, std::string> parameters = {
      {"Action", action.action},
      {"X-Amz-Algorithm", kAwsAlgorithm},
      {"X-Amz-Credential", credentials.access_key + "/" + scope},
      {"X-Amz-Date", time},
      {"X-Amz-Expires", std::to_string(lifetime / Millis(1000))},
      {"X-Amz-SignedHeaders", "host"}};
  if (!credentials.session_token.empty())
    parameters["X-Amz-Security-Token"] = credentials.session_token;
  for (auto& [name, value] : parameters) value = EncodeForAws(value, /*keeps_slashes=*/false);
  const std::string query = absl::StrJoin(parameters, "&", absl::PairFormatter("="));
  const std::string request = absl::StrFormat("GET\n/\n%s\nhost:%s\n\nhost\n%s", query, action.host,
                                              absl::BytesToHexString(Sha256Of("")));
  std::string key = "AWS4" + credentials.secret_key;
  for (const absl::string_view part : absl::StrSplit(scope, '/')) key = HmacSha256(key, part);
  const std::string signed_text = absl::StrFormat("%s\n%s\n%s\n%s", kAwsAlgorithm, time, scope,
                                                  absl::BytesToHexString(Sha256Of(request)));
  return absl::StrFormat("https://%s/?%s&X-Amz-Signature=%s", action.host, query,
                         absl::BytesToHexString(HmacSha256(key, signed_text)));
}

}  // namespace quorate
