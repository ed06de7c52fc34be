#include "security/oauth/jwks.h"

#include <gtest/gtest.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>

#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "security/keys/openssl_call.h"

namespace quorate {
namespace {

std::string BytesOf(const BIGNUM* number, int size) {
  std::string bytes(size, '\0');
  BN_bn2binpad(number, reinterpret_cast<unsigned char*>(bytes.data()), size);
  return bytes;
}

// Signs tokens with OpenSSL, independently of cjose.
struct Signer {
  std::string Number(const char* name) const {
    BIGNUM* number = nullptr;
    EVP_PKEY_get_bn_param(key.get(), name, &number);
    const Owned<BIGNUM, BN_free> owned(number);
    return absl::WebSafeBase64Escape(BytesOf(number, BN_num_bytes(number)));
  }
  std::string Jwk(const std::string& more = R"("kid":"k")") const {
    if (EVP_PKEY_is_a(key.get(), "RSA") == 1)
      return absl::StrFormat(R"({"kty":"RSA","n":"%s","e":"AQAB",%s})", Number("n"), more);
    return absl::StrFormat(R"({"kty":"EC","crv":"P-256","x":"%s","y":"%s",%s})", Number("qx"),
                           Number("qy"), more);
  }
  std::string Token(const std::string& algorithm, const std::string& id = "k") const {
    const std::string text =
        absl::WebSafeBase64Escape(absl::StrFormat(R"({"alg":"%s","kid":"%s"})", algorithm, id)) +
        "." + absl::WebSafeBase64Escape(R"({"sub":"alice","iat":0,"exp":9})");
    const Owned<EVP_MD_CTX, EVP_MD_CTX_free> context(EVP_MD_CTX_new());
    EVP_PKEY_CTX* options = nullptr;
    EVP_DigestSignInit(context.get(), &options,
                       EVP_get_digestbyname(("SHA" + algorithm.substr(2)).c_str()), nullptr,
                       key.get());
    if (algorithm[0] == 'P') {
      EVP_PKEY_CTX_set_rsa_padding(options, RSA_PKCS1_PSS_PADDING);
      EVP_PKEY_CTX_set_rsa_pss_saltlen(options, RSA_PSS_SALTLEN_DIGEST);
    }
    size_t size = 512;
    std::string signature(size, '\0');
    EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(signature.data()), &size,
                   Unsigned(text), text.size());
    signature.resize(size);
    if (algorithm[0] == 'E') {
      const auto pair = FromDer<d2i_ECDSA_SIG, ECDSA_SIG_free>(signature);
      signature =
          BytesOf(ECDSA_SIG_get0_r(pair.get()), 32) + BytesOf(ECDSA_SIG_get0_s(pair.get()), 32);
    }
    return text + "." + absl::WebSafeBase64Escape(signature);
  }

  std::shared_ptr<EVP_PKEY> key;
};

Signer Rsa(size_t bits) {
  return {{EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", bits), EVP_PKEY_free}};
}
Signer Ec() { return {{EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"), EVP_PKEY_free}}; }

absl::Status Check(const std::string& keys, const std::string& token) {
  Q_ASSIGN_OR_RETURN(const auto set, ParseJwks(R"({"keys":[)" + keys + "]}"));
  return ValidateJwt(token, *set, {}, 0).status();
}

TEST(JwksTest, TheKeyDecidesTheAlgorithm) {
  const Signer rsa = Rsa(2048);
  const Signer ec = Ec();
  for (const char* algorithm : {"RS256", "RS384", "RS512", "PS256", "PS512"})
    EXPECT_EQ(Check(rsa.Jwk(), rsa.Token(algorithm)), absl::OkStatus()) << algorithm;
  EXPECT_EQ(Check(ec.Jwk(), ec.Token("ES256")), absl::OkStatus());
  EXPECT_TRUE(IsUnauthenticated(Check(rsa.Jwk(R"("kid":"k","alg":"PS256")"), rsa.Token("RS256"))));
  EXPECT_TRUE(IsUnauthenticated(Check(ec.Jwk(), ec.Token("ES384"))));
  EXPECT_TRUE(IsUnauthenticated(Check(ec.Jwk(), rsa.Token("RS256"))));
  EXPECT_TRUE(IsUnauthenticated(Check(rsa.Jwk(), ec.Token("ES256"))));
}

TEST(JwksTest, TellsAnUnknownKeyFromAWrongSignature) {
  const Signer own = Ec();
  const std::string keys = Ec().Jwk(R"("kid":"old")") + "," + own.Jwk();
  EXPECT_TRUE(IsUnauthenticated(Check(keys, Ec().Token("ES256"))));
  EXPECT_TRUE(IsNotFound(Check(keys, own.Token("ES256", "new"))));
  EXPECT_TRUE(Check(keys, own.Token("ES256", "")).ok());
  EXPECT_TRUE(IsNotFound(Check(keys, Ec().Token("ES256", ""))));
}

TEST(JwksTest, SkipsUnusableKeys) {
  const Signer own = Ec();
  for (const std::string& key : std::vector<std::string>{
           "7", R"({"kty":"oct","k":"AAAA"})", R"({"kty":"RSA"})", R"({"kty":"EC","crv":"P-256"})",
           Rsa(1024).Jwk(), own.Jwk(R"("use":"enc")"), own.Jwk(R"("key_ops":["encrypt"])")}) {
    EXPECT_TRUE(IsInvalidArgument(Check(key, own.Token("ES256")))) << key;
    EXPECT_TRUE(Check(key + "," + own.Jwk(), own.Token("ES256")).ok()) << key;
  }
  for (const char* text : {"", "<html>", "[]", R"({"keys":{}})"})
    EXPECT_FALSE(ParseJwks(text).ok());
}

}  // namespace
}  // namespace quorate
