#include "security/oauth/jwks.h"

#include <cjose/jws.h>
#include <re2/re2.h>

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "base/json_fields.h"
#include "base/json_parse.h"
#include "base/shared_library.h"
#include "base/status_macros.h"
#include "security/keys/openssl_call.h"

namespace quorate {
namespace {

constexpr size_t kRsaBytesMin = 2048 / 8;
constexpr size_t kRsaBytesMax = 8192 / 8;
// Bounds the work for a token without a key ID.
constexpr int kKeysTriedMax = 8;

// The functions of cjose.
struct Cjose {
  SharedLibrary library{"libcjose.so.0", "libcjose0"};
  Q_LIBRARY_FUNCTION(cjose_jwk_import);
  Q_LIBRARY_FUNCTION(cjose_jwk_release);
  Q_LIBRARY_FUNCTION(cjose_jws_import);
  Q_LIBRARY_FUNCTION(cjose_jws_verify);
  Q_LIBRARY_FUNCTION(cjose_jws_release);
};

// One public key, and the signatures that it may verify.
struct WebKey {
  std::string id;
  std::string algorithm;  // empty: any RSA algorithm
  size_t signature_bytes = 0;
  std::shared_ptr<cjose_jwk_t> key;

  bool Allows(const SignedJwt& jwt) const {
    return jwt.signature.size() == signature_bytes &&
           (algorithm.empty() ? !jwt.algorithm.starts_with("ES") : algorithm == jwt.algorithm);
  }
};

// A big-endian number without leading zeros; empty if it is missing or malformed.
std::string WebKeyNumber(const nlohmann::json& entry, const char* name) {
  std::string text;
  std::string bytes;
  JsonFields(entry).Read(name, &text);
  if (!absl::WebSafeBase64Unescape(text, &bytes) && !absl::Base64Unescape(text, &bytes)) return "";
  return bytes.erase(0, bytes.find_first_not_of('\0'));
}

// This and the next function return the checked public part of a key as JSON, or "".
std::string PublicRsaKey(const nlohmann::json& entry, WebKey* key) {
  const std::string modulus = WebKeyNumber(entry, "n");
  const std::string exponent = WebKeyNumber(entry, "e");
  if (modulus.size() < kRsaBytesMin || modulus.size() > kRsaBytesMax) return "";
  if (exponent.empty() || exponent == "\x01" || exponent.size() > sizeof(uint64_t)) return "";
  static const RE2 kAlgorithm("|[RP]S(?:256|384|512)");
  if (!RE2::FullMatch(key->algorithm, kAlgorithm)) return "";
  key->signature_bytes = modulus.size();
  return absl::StrFormat(R"({"kty":"RSA","n":"%s","e":"%s"})", absl::WebSafeBase64Escape(modulus),
                         absl::WebSafeBase64Escape(exponent));
}

std::string PublicEcKey(const nlohmann::json& entry, WebKey* key) {
  // Each curve has one algorithm, and coordinates of a fixed size.
  struct Curve {
    std::string_view name;
    std::string_view algorithm;
    size_t bytes;
  };
  std::string name;
  JsonFields(entry).Read("crv", &name);
  const std::string x = WebKeyNumber(entry, "x");
  const std::string y = WebKeyNumber(entry, "y");
  for (const Curve& curve :
       {Curve{"P-256", "ES256", 32}, Curve{"P-384", "ES384", 48}, Curve{"P-521", "ES512", 66}}) {
    if (name != curve.name || std::max(x.size(), y.size()) > curve.bytes) continue;
    if (!key->algorithm.empty() && key->algorithm != curve.algorithm) continue;
    key->algorithm = curve.algorithm;
    key->signature_bytes = 2 * curve.bytes;
    const auto encode = [&curve](const std::string& number) {
      return absl::WebSafeBase64Escape(std::string(curve.bytes - number.size(), '\0') + number);
    };
    return absl::StrFormat(R"({"kty":"EC","crv":"%s","x":"%s","y":"%s"})", name, encode(x),
                           encode(y));
  }
  return "";
}

std::optional<WebKey> ImportWebKey(const Cjose& cjose, const nlohmann::json& entry) {
  WebKey key;
  std::string type;
  std::string use = "sig";
  std::vector<std::string> operations = {"verify"};
  JsonFields fields(entry);
  fields.Read("kty", &type);
  fields.ReadOptional("kid", &key.id);
  fields.ReadOptional("alg", &key.algorithm);
  fields.ReadOptional("use", &use);
  fields.ReadOptional("key_ops", &operations);
  if (!fields.ok() || use != "sig" || std::ranges::count(operations, "verify") == 0)
    return std::nullopt;
  std::string text;
  if (type == "RSA") text = PublicRsaKey(entry, &key);
  if (type == "EC") text = PublicEcKey(entry, &key);
  if (text.empty()) return std::nullopt;
  const OpenSslErrors errors;
  cjose_err error{};
  cjose_jwk_t* const imported = cjose.cjose_jwk_import(text.data(), text.size(), &error);
  if (imported == nullptr) return std::nullopt;
  key.key.reset(imported, cjose.cjose_jwk_release);
  return key;
}

// The usable keys of one JWKS document.
class WebKeySet final : public KeySet {
 public:
  WebKeySet(const Cjose* cjose, std::vector<WebKey> keys) : cjose_(cjose), keys_(std::move(keys)) {}

  absl::Status Verify(const SignedJwt& jwt) const override {
    bool is_known = false;
    int tried = 0;
    for (const WebKey& key : keys_) {
      if (!jwt.key_id.empty() && jwt.key_id != key.id) continue;
      is_known = !jwt.key_id.empty();
      if (key.Allows(jwt) && ++tried <= kKeysTriedMax && IsSignedBy(key, jwt.text))
        return absl::OkStatus();
    }
    return is_known ? absl::UnauthenticatedError("the token's signature is invalid")
                    : absl::NotFoundError("the token's signing key is not in the issuer's key set");
  }

 private:
  bool IsSignedBy(const WebKey& key, std::string_view token) const {
    const OpenSslErrors errors;
    cjose_err error{};
    const std::unique_ptr<cjose_jws_t, void (*)(cjose_jws_t*)> jws(
        cjose_->cjose_jws_import(token.data(), token.size(), &error), cjose_->cjose_jws_release);
    return jws != nullptr && cjose_->cjose_jws_verify(jws.get(), key.key.get(), &error);
  }

  const Cjose* const cjose_;
  const std::vector<WebKey> keys_;
};

}  // namespace

absl::Status LoadCjose() { return LoadLibrary<Cjose>().status(); }

absl::StatusOr<std::shared_ptr<const KeySet>> ParseJwks(const std::string& text) {
  Q_ASSIGN_OR_RETURN(const Cjose* const cjose, LoadLibrary<Cjose>());
  const auto document = ParseJson(text);
  if (!document.contains("keys") || !document["keys"].is_array())
    return absl::InvalidArgumentError("the document is not a JSON Web Key Set");
  std::vector<WebKey> keys;
  for (const nlohmann::json& entry : document["keys"]) {
    if (auto key = ImportWebKey(*cjose, entry)) keys.push_back(*std::move(key));
  }
  // With an empty list, the issuer withdraws all of its keys.
  if (keys.empty() && !document["keys"].empty()) {
    return absl::InvalidArgumentError(
        "the key set has no signing key for ECDSA, or for RSA with at least 2048 bits");
  }
  return std::make_shared<const WebKeySet>(cjose, std::move(keys));
}

}  // namespace quorate
