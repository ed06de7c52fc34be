#include "security/keys/jks.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/pkcs12.h>
#include <openssl/sha.h>
#include <openssl/x509.h>

#include <cstdint>
#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "base/status_macros.h"
#include "security/keys/key_chain.h"
#include "security/keys/openssl_call.h"

namespace quorate {
namespace {

constexpr size_t kDigestBytes = SHA_DIGEST_LENGTH;
constexpr uint32_t kKeyEntry = 1;
constexpr uint32_t kTrustedEntry = 2;
constexpr char kKeyProtector[] = "1.3.6.1.4.1.42.2.17.1.1";

absl::Status CorruptJks() { return absl::InvalidArgumentError("the JKS file is corrupt"); }

std::string Sha1(std::initializer_list<std::string_view> parts) {
  std::string digest(kDigestBytes, '\0');
  const Owned<EVP_MD_CTX, EVP_MD_CTX_free> context(EVP_MD_CTX_new());
  EVP_DigestInit_ex(context.get(), EVP_sha1(), nullptr);
  for (std::string_view part : parts) EVP_DigestUpdate(context.get(), part.data(), part.size());
  EVP_DigestFinal_ex(context.get(), reinterpret_cast<unsigned char*>(digest.data()), nullptr);
  return digest;
}

// A password as Java's characters, of two bytes each.
class JavaPassword {
 public:
  explicit JavaPassword(const std::string& password) {
    unsigned char* characters = nullptr;
    int size = 0;
    OPENSSL_utf82uni(password.data(), static_cast<int>(password.size()), &characters, &size);
    // OpenSSL puts a character 0 at the end.
    bytes_.assign(reinterpret_cast<const char*>(characters), static_cast<size_t>(size) - 2);
    OPENSSL_clear_free(characters, static_cast<size_t>(size));
  }
  ~JavaPassword() { OPENSSL_cleanse(bytes_.data(), bytes_.size()); }
  JavaPassword(const JavaPassword&) = delete;
  JavaPassword& operator=(const JavaPassword&) = delete;

  std::string_view bytes() const { return bytes_; }

 private:
  std::string bytes_;
};

// Cuts fields off the front. What does not fit into the bytes that are left is an error.
class Fields {
 public:
  explicit Fields(std::string_view bytes) : rest_(bytes) {}

  absl::StatusOr<std::string_view> Take(size_t size) {
    if (size > rest_.size()) return CorruptJks();
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }
  // A number of `size` bytes, at most 4.
  absl::StatusOr<uint32_t> TakeNumber(size_t size) {
    Q_ASSIGN_OR_RETURN(const std::string_view bytes, Take(size));
    uint32_t number = 0;
    for (char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
    return number;
  }
  // Bytes whose length stands before them, in `size` bytes.
  absl::StatusOr<std::string_view> TakeSized(size_t size) {
    Q_ASSIGN_OR_RETURN(const uint32_t length, TakeNumber(size));
    return Take(length);
  }
  size_t left() const { return rest_.size(); }

 private:
  std::string_view rest_;
};

absl::StatusOr<Certificate> TakeCertificate(uint32_t version, Fields* fields) {
  if (version == 2) Q_RETURN_IF_ERROR(fields->TakeSized(2).status());
  Q_ASSIGN_OR_RETURN(const std::string_view der, fields->TakeSized(4));
  Certificate certificate = FromDer<d2i_X509, X509_free>(der);
  if (certificate == nullptr) return CorruptJks();
  return certificate;
}

// Java's KeyProtector: a salt, the key under a stream of digests that each go into the next, and a
// digest of the key.
absl::StatusOr<PrivateKey> OpenKey(std::string_view bytes, const std::string& password) {
  if (password.empty()) return absl::InvalidArgumentError("it needs a password");
  const auto wrapped = FromDer<d2i_X509_SIG, X509_SIG_free>(bytes);
  if (wrapped == nullptr) return CorruptJks();
  const X509_ALGOR* algorithm = nullptr;
  const ASN1_OCTET_STRING* content = nullptr;
  X509_SIG_get0(wrapped.get(), &algorithm, &content);
  const Owned<ASN1_OBJECT, ASN1_OBJECT_free> known(OBJ_txt2obj(kKeyProtector, /*no_name=*/1));
  if (OBJ_cmp(algorithm->algorithm, known.get()) != 0) {
    return absl::InvalidArgumentError("it is encrypted in an unknown way");
  }
  Fields fields({reinterpret_cast<const char*>(ASN1_STRING_get0_data(content)),
                 static_cast<size_t>(ASN1_STRING_length(content))});
  Q_ASSIGN_OR_RETURN(const std::string_view salt, fields.Take(kDigestBytes));
  if (fields.left() < kDigestBytes) return CorruptJks();
  Q_ASSIGN_OR_RETURN(const std::string_view closed, fields.Take(fields.left() - kDigestBytes));
  Q_ASSIGN_OR_RETURN(const std::string_view digest, fields.Take(kDigestBytes));

  const JavaPassword secret(password);
  std::string open(closed);
  std::string stream(salt);
  for (size_t i = 0; i < open.size(); ++i) {
    if (i % kDigestBytes == 0) stream = Sha1({secret.bytes(), stream});
    open[i] = static_cast<char>(open[i] ^ stream[i % kDigestBytes]);
  }
  if (!EqualInConstantTime(Sha1({secret.bytes(), open}), digest)) {
    return absl::InvalidArgumentError("its password is wrong, or it is corrupt");
  }
  const auto plain = FromDer<d2i_PKCS8_PRIV_KEY_INFO, PKCS8_PRIV_KEY_INFO_free>(open);
  if (plain == nullptr) return CorruptJks();
  PrivateKey key(EVP_PKCS82PKEY(plain.get()), EVP_PKEY_free);
  if (key == nullptr) return CorruptJks();
  return key;
}

absl::Status TakeEntry(uint32_t version, const std::string& key_password, Fields* fields,
                       KeyStore* store) {
  Q_ASSIGN_OR_RETURN(const uint32_t kind, fields->TakeNumber(4));
  Q_ASSIGN_OR_RETURN(const std::string_view alias, fields->TakeSized(2));
  Q_RETURN_IF_ERROR(fields->Take(8).status());  // the date
  if (kind == kTrustedEntry) {
    Q_ASSIGN_OR_RETURN(Certificate certificate, TakeCertificate(version, fields));
    store->trusted.push_back(std::move(certificate));
    return absl::OkStatus();
  }
  if (kind != kKeyEntry) return CorruptJks();
  Q_ASSIGN_OR_RETURN(const std::string_view key, fields->TakeSized(4));
  Q_ASSIGN_OR_RETURN(const uint32_t count, fields->TakeNumber(4));
  std::vector<Certificate> chain;
  for (uint32_t i = 0; i < count; ++i) {
    Q_ASSIGN_OR_RETURN(Certificate certificate, TakeCertificate(version, fields));
    chain.push_back(std::move(certificate));
  }
  if (!chain.empty()) store->trusted.push_back(chain.front());
  AddKey(absl::AsciiStrToLower(std::string(alias)), OpenKey(key, key_password), chain, store);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<KeyStore> ReadJks(std::string_view bytes, const KeyStorePasswords& passwords) {
  const OpenSslErrors errors;
  if (bytes.size() < kDigestBytes) return CorruptJks();
  const std::string_view content = bytes.substr(0, bytes.size() - kDigestBytes);
  // Without a password Java reads the certificates, and checks nothing.
  if (!passwords.store.empty()) {
    const JavaPassword secret(passwords.store);
    if (!EqualInConstantTime(Sha1({secret.bytes(), "Mighty Aphrodite", content}),
                             bytes.substr(content.size()))) {
      return absl::InvalidArgumentError(
          "the password of the JKS file is wrong, or the file is corrupt");
    }
  }
  Fields fields(content);
  Q_RETURN_IF_ERROR(fields.Take(kJksBegin.size()).status());
  Q_ASSIGN_OR_RETURN(const uint32_t version, fields.TakeNumber(4));
  Q_ASSIGN_OR_RETURN(const uint32_t count, fields.TakeNumber(4));
  if (version != 1 && version != 2) return CorruptJks();
  KeyStore store;
  const std::string& key_password = passwords.key.empty() ? passwords.store : passwords.key;
  for (uint32_t i = 0; i < count; ++i) {
    Q_RETURN_IF_ERROR(TakeEntry(version, key_password, &fields, &store));
  }
  if (fields.left() != 0) return CorruptJks();
  return store;
}

}  // namespace quorate
