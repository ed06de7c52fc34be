#include "security/oauth/jwt.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "base/json_fields.h"
#include "base/json_parse.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

using nlohmann::json;

constexpr size_t kJwtBytesMax = 64 << 10;
constexpr double kJwtSecondsMax = 253'402'300'799;  // the end of the year 9999

// The three decoded parts. Only the canonical encoding passes, so cjose reads the same bytes.
std::optional<std::array<std::string, 3>> DecodeJwt(std::string_view token) {
  if (token.size() > kJwtBytesMax || std::ranges::count(token, '.') != 2) return std::nullopt;
  std::array<std::string, 3> parts;
  for (std::string& part : parts) {
    const std::string text(token.substr(0, token.find('.')));
    if (!absl::WebSafeBase64Unescape(text, &part) || absl::WebSafeBase64Escape(part) != text)
      return std::nullopt;
    token.remove_prefix(std::min(token.size(), text.size() + 1));
  }
  return parts;
}

absl::StatusOr<SignedJwt> ParseSignedJwt(std::string_view token) {
  static const RE2 kAsymmetric("[RPE]S(?:256|384|512)");
  auto parts = DecodeJwt(token);
  if (!parts) return absl::UnauthenticatedError("the token is not a JWT");
  SignedJwt jwt{token, "", "", std::move((*parts)[1]), std::move((*parts)[2])};
  const json header = ParseJson((*parts)[0]);
  JsonFields fields(header);
  fields.Read("alg", &jwt.algorithm);
  fields.ReadOptional("kid", &jwt.key_id);
  if (!fields.ok()) return absl::UnauthenticatedError("invalid token header: " + fields.error());
  if (jwt.algorithm == "none" || jwt.signature.empty())
    return absl::UnauthenticatedError("the token is unsigned");
  if (!RE2::FullMatch(jwt.algorithm, kAsymmetric))
    return absl::UnauthenticatedError("the token's signature algorithm is neither RSA nor ECDSA");
  if (header.contains("crit"))
    return absl::UnauthenticatedError("the token has an unsupported critical header");
  if (jwt.claims.empty()) return absl::UnauthenticatedError("the token has no claims");
  return jwt;
}

WallMillis JwtTime(double seconds) {
  return static_cast<WallMillis>(std::clamp(seconds, 0.0, kJwtSecondsMax) * 1000);
}

bool NamesAudience(const json& claims, const std::vector<std::string>& expected) {
  const auto is_expected = [&expected](const json& one) {
    return one.is_string() && std::ranges::count(expected, one.get<std::string>()) > 0;
  };
  const auto audience = claims.find("aud");
  if (audience == claims.end()) return false;
  return audience->is_array() ? std::any_of(audience->begin(), audience->end(), is_expected)
                              : is_expected(*audience);
}

}  // namespace

absl::StatusOr<JwtIdentity> ValidateJwt(std::string_view token, const KeySet& keys,
                                        const JwtRules& rules, WallMillis now) {
  Q_ASSIGN_OR_RETURN(const SignedJwt jwt, ParseSignedJwt(token));
  Q_RETURN_IF_ERROR(keys.Verify(jwt));
  const json claims = ParseJson(jwt.claims);
  std::string subject;
  std::string issuer;
  double expiry = 0;
  double issued = 0;
  double not_before = 0;
  JsonFields fields(claims);
  fields.Read(rules.subject_claim.c_str(), &subject);
  fields.Read("exp", &expiry);
  fields.Read("iat", &issued);
  fields.ReadOptional("nbf", &not_before);
  fields.ReadOptional("iss", &issuer);
  if (!fields.ok()) return absl::UnauthenticatedError("invalid token claims: " + fields.error());
  if (absl::StripAsciiWhitespace(subject).empty())
    return absl::UnauthenticatedError("the token's subject is empty");
  if (now >= JwtTime(expiry) + rules.clock_skew.count())
    return absl::UnauthenticatedError("the token has expired");
  if (now < JwtTime(std::max(issued, not_before)) - rules.clock_skew.count())
    return absl::UnauthenticatedError("the token is not valid yet");
  if (!rules.issuer.empty() && issuer != rules.issuer) {
    return absl::UnauthenticatedError(absl::StrFormat(
        "the token's issuer '%s' differs from sasl.oauthbearer.expected.issuer", issuer));
  }
  if (!rules.audiences.empty() && !NamesAudience(claims, rules.audiences)) {
    return absl::UnauthenticatedError(
        "the token's audience is not in sasl.oauthbearer.expected.audience");
  }
  return JwtIdentity{std::move(subject), JwtTime(expiry)};
}

std::optional<WallMillis> UnverifiedExpiryOf(std::string_view token) {
  const auto parts = DecodeJwt(token);
  if (!parts) return std::nullopt;
  const json claims = ParseJson((*parts)[1]);
  double expiry = 0;
  JsonFields fields(claims);
  fields.Read("exp", &expiry);
  return fields.ok() ? std::optional(JwtTime(expiry)) : std::nullopt;
}

}  // namespace quorate
