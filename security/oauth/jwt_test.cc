#include "security/oauth/jwt.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"

namespace quorate {
namespace {

constexpr WallMillis kNow = 1'000'000;

// Accepts the signature "good".
struct FakeKeys final : KeySet {
  absl::Status Verify(const SignedJwt& jwt) const override {
    return jwt.signature == "good" ? absl::OkStatus() : absl::UnauthenticatedError("signature");
  }
};

// `changes` replace valid claims, since the last of two equal names counts.
std::string Claims(const std::string& changes = R"("x":0)") {
  return R"({"sub":"alice","iss":"idp","aud":"kafka","iat":900,"exp":1100,)" + changes + "}";
}

std::string Token(const std::string& claims, const std::string& header = R"({"alg":"RS256"})",
                  const std::string& signature = "good") {
  return absl::WebSafeBase64Escape(header) + "." + absl::WebSafeBase64Escape(claims) + "." +
         absl::WebSafeBase64Escape(signature);
}

// The subject, or the reason for the rejection.
std::string Outcome(const std::string& token, const JwtRules& rules = {"idp", {"other", "kafka"}}) {
  const auto identity = ValidateJwt(token, FakeKeys(), rules, kNow);
  return identity.ok() ? identity->subject : std::string(identity.status().message());
}

TEST(JwtTest, ChecksEachClaim) {
  const std::map<std::string, std::string> cases = {{R"("exp":970.5)", "alice"},
                                                    {R"("exp":970)", "expired"},
                                                    {R"("exp":-1e300)", "expired"},
                                                    {R"("exp":"1100")", "'exp'"},
                                                    {R"("nbf":1030)", "alice"},
                                                    {R"("nbf":1031)", "not valid yet"},
                                                    {R"("iat":1031)", "not valid yet"},
                                                    {R"("iss":"idp/")", "issuer"},
                                                    {R"("aud":["a","kafka"])", "alice"},
                                                    {R"("aud":[])", "audience"},
                                                    {R"("aud":{"a":"kafka"})", "audience"},
                                                    {R"("aud":"kafka2")", "audience"},
                                                    {R"("sub":" ")", "empty"},
                                                    {R"("sub":7)", "'sub'"}};
  for (const auto& [change, expected] : cases)
    EXPECT_THAT(Outcome(Token(Claims(change))), ::testing::HasSubstr(expected)) << change;
  for (const char* claim : {"sub", "iss", "aud", "iat", "exp"}) {
    EXPECT_THAT(Outcome(Token(absl::StrReplaceAll(Claims(), {{claim, "y"}}))),
                ::testing::HasSubstr(claim));
  }
}

TEST(JwtTest, TheRulesChooseTheSubjectClaimAndMayAcceptAnyIssuer) {
  EXPECT_EQ(Outcome(Token(Claims(R"("azp":"shop")")), {.subject_claim = "azp"}), "shop");
}

TEST(JwtTest, RejectsUnsignedSymmetricAndMalformedTokens) {
  for (const char* header : {R"({"alg":"none"})", R"({"alg":"HS256"})", R"({"alg":1})", "[]", "",
                             R"({"alg":"RS256","crit":["b64"]})"})
    EXPECT_NE(Outcome(Token(Claims(), header)), "alice") << header;
  EXPECT_EQ(Outcome(Token(Claims(), R"({"alg":"RS256"})", "")), "the token is unsigned");
  EXPECT_EQ(Outcome(Token(Claims(), R"({"alg":"RS256"})", "bad")), "signature");
  for (const char* suffix : {".", "==", " "})
    EXPECT_EQ(Outcome(Token(Claims()) + suffix), "the token is not a JWT");
  EXPECT_NE(Outcome(Token(std::string(20'000, '[') + std::string(20'000, ']'))), "alice");
}

TEST(JwtTest, ADistantExpiryDoesNotOverflow) {
  EXPECT_EQ(UnverifiedExpiryOf(Token(Claims(R"("exp":1e300)"))), 253'402'300'799'000);
  EXPECT_EQ(UnverifiedExpiryOf("opaque"), std::nullopt);
}

}  // namespace
}  // namespace quorate
