#include "security/keys/trust.h"

#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <array>
#include <string_view>

#include "base/check.h"
#include "security/keys/openssl_call.h"

namespace quorate {
namespace {

// OpenSSL takes the first CA with the right name. It checks the issuer's key usage later, where it
// knows whether a self-signed certificate is exempt.
int HasIssued(X509_STORE_CTX* /*context*/, X509* certificate, X509* issuer) {
  const OpenSslErrors errors;
  const int names = X509_check_issued(issuer, certificate);
  return static_cast<int>((names == X509_V_OK || names == X509_V_ERR_KEYUSAGE_NO_CERTSIGN) &&
                          X509_verify(certificate, X509_get0_pubkey(issuer)) == 1);
}

// The kinds of keys with which TLS 1.3 can sign, except Ed448, whose handshakes fail here.
bool HasKeyForTls(X509* certificate) {
  const EVP_PKEY* const key = X509_get0_pubkey(certificate);
  const int type = key == nullptr ? EVP_PKEY_NONE : EVP_PKEY_get_base_id(key);
  if (type == EVP_PKEY_RSA || type == EVP_PKEY_RSA_PSS) return true;
  if ((X509_get_key_usage(certificate) & KU_DIGITAL_SIGNATURE) == 0) return false;
  if (type != EVP_PKEY_EC) return type == EVP_PKEY_ED25519;
  std::array<char, 64> name{};
  int is_explicit = 0;
  EVP_PKEY_get_group_name(key, name.data(), name.size(), nullptr);
  EVP_PKEY_get_int_param(key, "decoded-from-explicit", &is_explicit);
  const std::string_view curve = name.data();
  return is_explicit == 0 &&
         (curve == "prime256v1" || curve == "secp384r1" || curve == "secp521r1");
}

// Java's rules for the key usages of a client differ from OpenSSL's in two points.
int VerifyClientUsage(int is_valid, X509_STORE_CTX* context) {
  X509* const certificate = X509_STORE_CTX_get_current_cert(context);
  if (certificate == nullptr || X509_STORE_CTX_get_error_depth(context) != 0) return is_valid;
  if ((X509_get_key_usage(certificate) & KU_DIGITAL_SIGNATURE) == 0) {
    X509_STORE_CTX_set_error(context, X509_V_ERR_KEYUSAGE_NO_DIGITAL_SIGNATURE);
    return 0;
  }
  const bool has_any_usage = (X509_get_extension_flags(certificate) &
                              (EXFLAG_XKUSAGE | EXFLAG_NSCERT)) == EXFLAG_XKUSAGE &&
                             (X509_get_extended_key_usage(certificate) & XKU_ANYEKU) != 0;
  if (X509_STORE_CTX_get_error(context) != X509_V_ERR_INVALID_PURPOSE || !has_any_usage)
    return is_valid;
  X509_STORE_CTX_set_error(context, X509_V_OK);
  return 1;
}

void FreeCertificateStack(STACK_OF(X509) * stack) { sk_X509_free(stack); }

// Returns an X509_V_ code.
int VerifyChain(const std::vector<Certificate>& chain, const std::vector<Certificate>& anchors,
                int purpose, int64_t now_ms) {
  const OpenSslErrors errors;
  const Owned<X509_STORE, X509_STORE_free> store(X509_STORE_new());
  ApplyTrustRules(store.get());
  for (const Certificate& anchor : anchors) X509_STORE_add_cert(store.get(), anchor.get());
  const Owned<STACK_OF(X509), FreeCertificateStack> sent(sk_X509_new_null());
  for (const Certificate& certificate : chain) sk_X509_push(sent.get(), certificate.get());
  const Owned<X509_STORE_CTX, X509_STORE_CTX_free> check(X509_STORE_CTX_new());
  QCHECK_EQ(X509_STORE_CTX_init(check.get(), store.get(), chain.front().get(), sent.get()), 1);
  X509_STORE_CTX_set_purpose(check.get(), purpose);
  X509_STORE_CTX_set_time(check.get(), 0, now_ms / 1000);
  return X509_verify_cert(check.get()) == 1 ? X509_V_OK : X509_STORE_CTX_get_error(check.get());
}

}  // namespace

void ApplyTrustRules(x509_store_st* store) {
  X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
  X509_STORE_set_check_issued(store, HasIssued);
}

void ApplyClientRules(x509_store_st* store) {
  X509_STORE_set_verify_cb(store, VerifyClientUsage);
  X509_STORE_set_flags(store, X509_V_FLAG_POLICY_CHECK);
  X509_VERIFY_PARAM_add0_policy(X509_STORE_get0_param(store), OBJ_nid2obj(NID_any_policy));
}

bool IsSignedBy(const Certificate& certificate, const Certificate& issuer) {
  return HasIssued(nullptr, certificate.get(), issuer.get()) == 1;
}

std::string WhyUnfitForServer(const Certificate& certificate) {
  const OpenSslErrors errors;
  if (!HasKeyForTls(certificate.get()))
    return "needs an RSA, Ed25519, P-256, P-384 or P-521 key that may sign";
  return X509_check_purpose(certificate.get(), X509_PURPOSE_SSL_SERVER, 0) == 1
             ? ""
             : "lacks the key usage serverAuth";
}

std::string WhyChainIsInvalid(const std::vector<Certificate>& chain, int64_t now_ms) {
  const int error = VerifyChain(chain, {chain.back()}, X509_PURPOSE_SSL_SERVER, now_ms);
  return error == X509_V_OK ? "" : X509_verify_cert_error_string(error);
}

bool NamesAddress(const Certificate& certificate, const std::string& address) {
  return X509_check_ip_asc(certificate.get(), address.c_str(), 0) == 1;
}

absl::Status CheckMutualTrust(const TlsKeys& keys, int64_t now_ms) {
  QCHECK(!keys.chain.empty());
  if (const std::string why = WhyUnfitForServer(keys.chain.front()); !why.empty())
    return absl::InvalidArgumentError("it " + why);
  if ((X509_get_key_usage(keys.chain.front().get()) & KU_DIGITAL_SIGNATURE) == 0)
    return absl::InvalidArgumentError("it needs the key usage digitalSignature");
  for (const int purpose : {X509_PURPOSE_SSL_SERVER, X509_PURPOSE_SSL_CLIENT}) {
    const int error = VerifyChain(keys.chain, keys.trusted, purpose, now_ms);
    if (error == X509_V_OK) continue;
    return absl::InvalidArgumentError(error == X509_V_ERR_INVALID_PURPOSE
                                          ? "it needs the key usages serverAuth and clientAuth"
                                          : X509_verify_cert_error_string(error));
  }
  return absl::OkStatus();
}

}  // namespace quorate
