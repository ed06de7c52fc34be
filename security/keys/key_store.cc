#include "security/keys/key_store.h"

#include <openssl/pem.h>
#include <openssl/x509.h>

#include <algorithm>

#include "base/check.h"
#include "security/keys/jks.h"
#include "security/keys/openssl_call.h"
#include "security/keys/pem.h"
#include "security/keys/pkcs12.h"

namespace quorate {
namespace {

constexpr std::string_view kJceksBegin = "\xCE\xCE\xCE\xCE";
constexpr std::string_view kUtf16Begins[] = {"\xFF\xFE", "\xFE\xFF"};

// A sequence in DER, as all of PKCS12 is, long or with version 3: no text begins like that.
bool IsDer(std::string_view bytes) {
  return bytes.size() > 1 && bytes[0] == '\x30' &&
         ((bytes[1] & 0x80) != 0 || bytes.substr(2).starts_with("\x02\x01\x03"));
}

std::string TextIn(BIO* bio) {
  char* text = nullptr;
  const long size = BIO_get_mem_data(bio, &text);
  return {text, static_cast<size_t>(size)};
}

}  // namespace

absl::StatusOr<KeyStore> ReadKeyStore(std::string_view bytes, const KeyStorePasswords& passwords) {
  const OpenSslErrors errors;
  if (bytes.starts_with(kJksBegin)) return ReadJks(bytes, passwords);
  if (IsDer(bytes)) {
    if (FromDer<d2i_X509, X509_free>(bytes) == nullptr) return ReadPkcs12(bytes, passwords);
    return absl::InvalidArgumentError(
        "it is a single certificate (DER): write it as PEM with `openssl x509`");
  }
  if (bytes.find(kPemBegin) != std::string_view::npos) {
    return ReadPem(bytes, passwords.key.empty() ? passwords.store : passwords.key);
  }
  if (bytes.starts_with(kJceksBegin)) {
    return absl::InvalidArgumentError(
        "it is a JCEKS file: write it as PKCS12 with `keytool -importkeystore`");
  }
  for (std::string_view begin : kUtf16Begins) {
    if (!bytes.starts_with(begin)) continue;
    return absl::InvalidArgumentError(
        "its text is UTF-16, as PowerShell writes it: save it as UTF-8");
  }
  return absl::InvalidArgumentError("it is neither PEM nor PKCS12 nor JKS");
}

absl::StatusOr<KeyEntry> KeyOf(const KeyStore& store) {
  if (!store.unread_keys.ok()) return store.unread_keys;
  if (store.keys.empty()) return absl::InvalidArgumentError("there is no private key in it");
  return *std::min_element(store.keys.begin(), store.keys.end(),
                           [](const KeyEntry& a, const KeyEntry& b) { return a.alias < b.alias; });
}

absl::StatusOr<std::vector<Certificate>> TrustedIn(const KeyStore& store) {
  if (store.trusted.empty()) return absl::InvalidArgumentError("there is no certificate in it");
  return store.trusted;
}

std::string ToPem(const std::vector<Certificate>& certificates) {
  const Owned<BIO, BIO_free> bio(BIO_new(BIO_s_mem()));
  for (const Certificate& certificate : certificates) {
    QCHECK_EQ(PEM_write_bio_X509(bio.get(), certificate.get()), 1);
  }
  return TextIn(bio.get());
}

std::string ToPem(const PrivateKey& key) {
  const Owned<BIO, BIO_free> bio(BIO_new(BIO_s_mem()));
  QCHECK_EQ(
      PEM_write_bio_PKCS8PrivateKey(bio.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr),
      1);
  return TextIn(bio.get());
}

}  // namespace quorate
