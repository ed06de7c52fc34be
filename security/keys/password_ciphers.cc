#include "security/keys/password_ciphers.h"

#include <openssl/evp.h>
#include <openssl/objects.h>
#include <openssl/pkcs12.h>
#include <openssl/provider.h>
#include <openssl/x509.h>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "security/keys/openssl_call.h"

namespace quorate {
namespace {

// Of scrypt: its cost, block size and parallelisation multiplied. `openssl pkcs8` takes 131,072.
constexpr uint64_t kMostScryptWork = 1 << 21;

struct Algorithm {
  int cipher = NID_undef;
  bool affordable = false;  // its rounds can be read, and are not too many
};

template <typename T, auto free_function>
Owned<T, free_function> ParametersOf(const X509_ALGOR* algorithm, const ASN1_ITEM* type) {
  return Owned<T, free_function>(
      static_cast<T*>(ASN1_TYPE_unpack_sequence(type, algorithm->parameter)));
}

uint64_t NumberOf(const ASN1_INTEGER* number) {
  uint64_t value = 0;
  return ASN1_INTEGER_get_uint64(&value, number) == 1 ? value : UINT64_MAX;
}

bool IsAffordable(const ASN1_INTEGER* rounds) { return NumberOf(rounds) <= kMostPasswordRounds; }

bool IsAffordable(const SCRYPT_PARAMS& scrypt) {
  uint64_t work = 1;
  for (const ASN1_INTEGER* factor :
       {scrypt.costParameter, scrypt.blockSize, scrypt.parallelizationParameter}) {
    if (NumberOf(factor) > kMostScryptWork) return false;
    work *= NumberOf(factor);
    if (work > kMostScryptWork) return false;
  }
  return true;
}

// How the key of a cipher is made of a password (PKCS5, version 2).
bool IsAffordable(const X509_ALGOR* key_function) {
  if (OBJ_obj2nid(key_function->algorithm) == NID_id_scrypt) {
    const auto scrypt = ParametersOf<SCRYPT_PARAMS, SCRYPT_PARAMS_free>(
        key_function, ASN1_ITEM_rptr(SCRYPT_PARAMS));
    return scrypt != nullptr && IsAffordable(*scrypt);
  }
  const auto rounds =
      ParametersOf<PBKDF2PARAM, PBKDF2PARAM_free>(key_function, ASN1_ITEM_rptr(PBKDF2PARAM));
  return rounds != nullptr && IsAffordable(rounds->iter);
}

Algorithm AlgorithmOf(const X509_ALGOR* algorithm) {
  Algorithm result;
  const int kind = OBJ_obj2nid(algorithm->algorithm);
  if (kind == NID_pbes2) {
    const auto both = ParametersOf<PBE2PARAM, PBE2PARAM_free>(algorithm, ASN1_ITEM_rptr(PBE2PARAM));
    if (both == nullptr) return result;
    return {OBJ_obj2nid(both->encryption->algorithm), IsAffordable(both->keyfunc)};
  }
  if (EVP_PBE_find(EVP_PBE_TYPE_OUTER, kind, &result.cipher, nullptr, nullptr) != 1) return result;
  const auto rounds = ParametersOf<PBEPARAM, PBEPARAM_free>(algorithm, ASN1_ITEM_rptr(PBEPARAM));
  result.affordable = rounds != nullptr && IsAffordable(rounds->iter);
  return result;
}

bool Has(OSSL_LIB_CTX* context, const char* cipher) {
  return Owned<EVP_CIPHER, EVP_CIPHER_free>(EVP_CIPHER_fetch(context, cipher, nullptr)) != nullptr;
}

// Quorate's packages have the provider beside their own OpenSSL, which a machine's may not fit.
OSSL_PROVIDER* LoadLegacy(OSSL_LIB_CTX* context) {
  OSSL_PROVIDER_set_default_search_path(context, "$ORIGIN");
  if (OSSL_PROVIDER* const beside = OSSL_PROVIDER_load(context, "legacy")) return beside;
  OSSL_PROVIDER_set_default_search_path(context, nullptr);
  return OSSL_PROVIDER_load(context, "legacy");
}

}  // namespace

struct PasswordCiphers::Legacy {
  // In the order in which they may go.
  const Owned<OSSL_LIB_CTX, OSSL_LIB_CTX_free> context{OSSL_LIB_CTX_new()};
  const Owned<OSSL_PROVIDER, OSSL_PROVIDER_unload> usual{
      OSSL_PROVIDER_load(context.get(), "default")};
  const Owned<OSSL_PROVIDER, OSSL_PROVIDER_unload> old{LoadLegacy(context.get())};
};

PasswordCiphers::PasswordCiphers() = default;
PasswordCiphers::~PasswordCiphers() = default;

absl::StatusOr<OSSL_LIB_CTX*> PasswordCiphers::ContextFor(const X509_ALGOR* algorithm) {
  const OpenSslErrors errors;
  const Algorithm wanted = AlgorithmOf(algorithm);
  const char* cipher = wanted.cipher == NID_undef ? nullptr : OBJ_nid2sn(wanted.cipher);
  if (cipher == nullptr) return absl::InvalidArgumentError("it is encrypted in an unknown way");
  if (!wanted.affordable) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "it is corrupt, or its password goes through more than %d rounds", kMostPasswordRounds));
  }
  if (Has(nullptr, cipher)) return nullptr;
  if (legacy_ == nullptr) legacy_ = std::make_unique<Legacy>();
  if (Has(legacy_->context.get(), cipher)) return legacy_->context.get();
  return absl::InvalidArgumentError(
      absl::StrFormat("it is encrypted by %s, as old versions of Java and OpenSSL do it, and "
                      "OpenSSL's legacy provider, which knows that, is not installed here. Install "
                      "it, or convert the file with a current keytool (-importkeystore) or openssl",
                      cipher));
}

absl::StatusOr<PrivateKey> PasswordCiphers::Open(const X509_SIG* key,
                                                 const std::optional<std::string>& password) {
  const OpenSslErrors errors;
  const X509_ALGOR* algorithm = nullptr;
  X509_SIG_get0(key, &algorithm, nullptr);
  Q_ASSIGN_OR_RETURN(OSSL_LIB_CTX * context, ContextFor(algorithm));
  const Owned<PKCS8_PRIV_KEY_INFO, PKCS8_PRIV_KEY_INFO_free> open(
      PKCS8_decrypt_ex(key, password.has_value() ? password->c_str() : nullptr,
                       static_cast<int>(password.value_or("").size()), context, nullptr));
  if (open == nullptr) {
    return absl::InvalidArgumentError("its password is wrong, or it is corrupt");
  }
  PrivateKey result(EVP_PKCS82PKEY(open.get()), EVP_PKEY_free);
  if (result == nullptr) return absl::InvalidArgumentError(errors.Last());
  return result;
}

}  // namespace quorate
