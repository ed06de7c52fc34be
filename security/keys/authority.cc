#include "security/keys/authority.h"

#include <openssl/bn.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "security/keys/certificate_view.h"
#include "security/keys/key_store.h"
#include "security/keys/openssl_call.h"

namespace quorate {
namespace {

constexpr int64_t kHourMs = 3'600'000;
constexpr std::chrono::hours kLongest{24 * 366 * 100};
constexpr int kSerialBits = 159;  // 20 bytes with the sign, the most that is allowed
constexpr size_t kMostHostBytes = 253;
constexpr size_t kMostLabelBytes = 63;
constexpr std::string_view kDigits = "0123456789";
constexpr std::string_view kOfHosts =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";

// What a certificate says besides its key and serial number.
struct Content {
  std::string_view common_name;
  const X509_NAME* issuer = nullptr;  // null: it is its own
  int64_t begin_ms = 0;
  int64_t end_ms = 0;
};

absl::Status Failed(const OpenSslErrors& errors) {
  return absl::InternalError(absl::StrFormat("OpenSSL made no certificate: %s", errors.Last()));
}

bool SetSerial(X509* certificate) {
  const Owned<BIGNUM, BN_free> number(BN_new());
  return BN_rand(number.get(), kSerialBits, BN_RAND_TOP_ANY, BN_RAND_BOTTOM_ANY) == 1 &&
         BN_to_ASN1_INTEGER(number.get(), X509_get_serialNumber(certificate)) != nullptr;
}

bool SetTime(ASN1_TIME* time, int64_t ms) {
  return ASN1_TIME_set(time, static_cast<std::time_t>(ms / 1000)) != nullptr;
}

// A certificate for `key` without extensions and signature; null if OpenSSL cannot make it.
Certificate Begin(const Content& content, EVP_PKEY* key) {
  Certificate certificate(X509_new(), X509_free);
  const Owned<X509_NAME, X509_NAME_free> name(X509_NAME_new());
  const bool done =
      X509_NAME_add_entry_by_NID(name.get(), NID_commonName, MBSTRING_UTF8,
                                 Unsigned(content.common_name),
                                 static_cast<int>(content.common_name.size()), -1, 0) == 1 &&
      X509_set_version(certificate.get(), X509_VERSION_3) == 1 && SetSerial(certificate.get()) &&
      X509_set_subject_name(certificate.get(), name.get()) == 1 &&
      X509_set_issuer_name(certificate.get(),
                           content.issuer == nullptr ? name.get() : content.issuer) == 1 &&
      SetTime(X509_getm_notBefore(certificate.get()), content.begin_ms) &&
      SetTime(X509_getm_notAfter(certificate.get()), content.end_ms) &&
      X509_set_pubkey(certificate.get(), key) == 1;
  return done ? certificate : nullptr;
}

// `value`: as in OpenSSL's configuration files; never text of a user.
bool Extend(X509* certificate, X509* issuer, int kind, const char* value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  const Owned<X509_EXTENSION, X509_EXTENSION_free> extension(
      X509V3_EXT_conf_nid(nullptr, &context, kind, value));
  return extension != nullptr && X509_add_ext(certificate, extension.get(), -1) == 1;
}

// RFC 5280 asks for these ids in all certificates; Python and OpenSSL's -x509_strict check them.
bool AddKeyIds(X509* certificate, X509* issuer) {
  return Extend(certificate, issuer, NID_subject_key_identifier, "hash") &&
         Extend(certificate, issuer, NID_authority_key_identifier, "keyid:always");
}

bool IsHost(std::string_view name) {
  if (name.empty() || name.size() > kMostHostBytes) return false;
  if (name.starts_with("*.")) name.remove_prefix(2);
  while (true) {
    const std::string_view label = name.substr(0, name.find('.'));
    if (label.empty() || label.size() > kMostLabelBytes ||
        label.find_first_not_of(kOfHosts) != std::string_view::npos) {
      return false;
    }
    // A number at the end is a mistyped address.
    if (label.size() == name.size()) {
      return label.find_first_not_of(kDigits) != std::string_view::npos;
    }
    name.remove_prefix(label.size() + 1);
  }
}

bool IsUri(std::string_view uri) {
  const size_t scheme = uri.find(':');
  return scheme != 0 && scheme != std::string_view::npos &&
         std::all_of(uri.begin(), uri.end(), [](char c) { return c > ' ' && c < '\x7f'; });
}

void AddName(int kind, ASN1_STRING* value, GENERAL_NAMES* names) {
  GENERAL_NAME* name = GENERAL_NAME_new();
  GENERAL_NAME_set0_value(name, kind, value);
  sk_GENERAL_NAME_push(names, name);
}

void AddText(int kind, std::string_view text, GENERAL_NAMES* names) {
  ASN1_STRING* value = ASN1_IA5STRING_new();
  ASN1_STRING_set(value, text.data(), static_cast<int>(text.size()));
  AddName(kind, value, names);
}

absl::Status AddAlternativeNames(const CertificateRequest& request, X509* certificate) {
  const Owned<GENERAL_NAMES, GENERAL_NAMES_free> names(GENERAL_NAMES_new());
  for (const std::string& host : request.hosts) {
    if (ASN1_OCTET_STRING* address = a2i_IPADDRESS(host.c_str()); address != nullptr) {
      AddName(GEN_IPADD, address, names.get());
    } else if (IsHost(host)) {
      AddText(GEN_DNS, host, names.get());
    } else {
      return absl::InvalidArgumentError(
          absl::StrFormat("\"%s\" is neither a host name nor an IP address", Printable(host)));
    }
  }
  if (!request.uri.empty()) {
    if (!IsUri(request.uri)) {
      return absl::InvalidArgumentError(
          absl::StrFormat("\"%s\" is no URI", Printable(request.uri)));
    }
    AddText(GEN_URI, request.uri, names.get());
  }
  if (sk_GENERAL_NAME_num(names.get()) == 0) return absl::OkStatus();
  const OpenSslErrors errors;
  return X509_add1_ext_i2d(certificate, NID_subject_alt_name, names.get(), 0, 0) == 1
             ? absl::OkStatus()
             : Failed(errors);
}

absl::Status CheckCommonName(std::string_view name) {
  const size_t characters = static_cast<size_t>(
      std::count_if(name.begin(), name.end(), [](char c) { return (c & 0xc0) != 0x80; }));
  if (IsUtf8(name) && characters >= 1 && characters <= ub_common_name) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrFormat("\"%s\" is no name for a certificate: it has 1 to %d characters",
                      Printable(name), ub_common_name));
}

absl::StatusOr<int64_t> EndOf(int64_t now_ms, std::chrono::hours lifetime) {
  if (lifetime.count() > 0 && lifetime <= kLongest) return now_ms + lifetime.count() * kHourMs;
  return absl::InvalidArgumentError("a certificate holds for 1 hour to 100 years");
}

PrivateKey NewKey() { return PrivateKey(EVP_EC_gen("P-256"), EVP_PKEY_free); }

}  // namespace

absl::StatusOr<Authority> Authority::Make(std::string_view common_name, int64_t now_ms,
                                          std::chrono::hours lifetime) {
  const OpenSslErrors errors;
  Q_RETURN_IF_ERROR(CheckCommonName(common_name));
  Q_ASSIGN_OR_RETURN(const int64_t end_ms, EndOf(now_ms, lifetime));
  PrivateKey key = NewKey();
  if (key == nullptr) return Failed(errors);
  Certificate made = Begin({common_name, nullptr, now_ms - kHourMs, end_ms}, key.get());
  X509* const own = made.get();
  const bool done = own != nullptr &&
                    Extend(own, own, NID_basic_constraints, "critical,CA:TRUE,pathlen:0") &&
                    Extend(own, own, NID_key_usage, "critical,keyCertSign,cRLSign") &&
                    AddKeyIds(own, own) && X509_sign(own, key.get(), EVP_sha256()) > 0;
  if (!done) return Failed(errors);
  return Authority(std::move(made), std::move(key));
}

absl::StatusOr<Authority> Authority::FromPem(std::string_view certificate, std::string_view key) {
  Q_ASSIGN_OR_RETURN(const KeyStore store,
                     ReadKeyStore(absl::StrFormat("%s\n%s", certificate, key), {}));
  Q_ASSIGN_OR_RETURN(KeyEntry own, KeyOf(store));
  const OpenSslErrors errors;
  if (X509_check_ca(own.chain.front().get()) == 0) {
    return absl::InvalidArgumentError("the certificate is not a CA certificate");
  }
  return Authority(std::move(own.chain.front()), std::move(own.key));
}

absl::StatusOr<IssuedCertificate> Authority::Issue(const CertificateRequest& request,
                                                   int64_t now_ms) const {
  QCHECK(request.for_server || request.for_client);
  const OpenSslErrors errors;
  Q_RETURN_IF_ERROR(CheckCommonName(request.common_name));
  Q_ASSIGN_OR_RETURN(const int64_t wanted_end_ms, EndOf(now_ms, request.lifetime));
  const int64_t last_ms = ViewOf(certificate_).not_after_ms;
  if (last_ms <= now_ms) {
    return absl::FailedPreconditionError("the CA certificate has expired");
  }
  const PrivateKey key = NewKey();
  if (key == nullptr) return Failed(errors);
  const Certificate made = Begin({request.common_name, X509_get_subject_name(certificate_.get()),
                                  now_ms - kHourMs, std::min(wanted_end_ms, last_ms)},
                                 key.get());
  const char* usage = !request.for_client   ? "serverAuth"
                      : !request.for_server ? "clientAuth"
                                            : "serverAuth,clientAuth";
  X509* const issuer = certificate_.get();
  const bool begun =
      made != nullptr && Extend(made.get(), issuer, NID_basic_constraints, "critical,CA:FALSE") &&
      Extend(made.get(), issuer, NID_key_usage, "critical,digitalSignature") &&
      Extend(made.get(), issuer, NID_ext_key_usage, usage) && AddKeyIds(made.get(), issuer);
  if (!begun) return Failed(errors);
  Q_RETURN_IF_ERROR(AddAlternativeNames(request, made.get()));
  if (X509_sign(made.get(), key_.get(), EVP_sha256()) <= 0) return Failed(errors);
  return IssuedCertificate{ToPem({made}), ToPem(key)};
}

std::string Authority::certificate_pem() const { return ToPem({certificate_}); }

std::string Authority::key_pem() const { return ToPem(key_); }

}  // namespace quorate
