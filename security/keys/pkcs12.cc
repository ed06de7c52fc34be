#include "security/keys/pkcs12.h"

#include <openssl/pkcs12.h>
#include <openssl/pkcs7.h>
#include <openssl/x509.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "base/status_macros.h"
#include "security/keys/key_chain.h"
#include "security/keys/openssl_call.h"
#include "security/keys/password_ciphers.h"

namespace quorate {
namespace {

// The attribute by which keytool marks a certificate that is trusted by itself.
constexpr char kTrustedUsage[] = "2.16.840.1.113894.746875.1.1";

using Password = std::optional<std::string>;  // nullopt: none, not the same as an empty one
using Bags = STACK_OF(PKCS12_SAFEBAG);

void FreeBags(Bags* bags) { sk_PKCS12_SAFEBAG_pop_free(bags, PKCS12_SAFEBAG_free); }
void FreeSafes(STACK_OF(PKCS7) * safes) { sk_PKCS7_pop_free(safes, PKCS7_free); }

absl::Status CorruptPkcs12() { return absl::InvalidArgumentError("the PKCS12 file is corrupt"); }

// What is in one file, in its order.
class Reader {
 public:
  Reader(Password store, Password key) : store_(std::move(store)), key_(std::move(key)) {}

  absl::Status Read(const PKCS12* file);
  KeyStore Result() const;

 private:
  struct FoundKey {
    std::string alias;
    absl::StatusOr<PrivateKey> key;
  };

  absl::Status ReadSafe(PKCS7* safe);
  absl::Status ReadBag(PKCS12_SAFEBAG* bag);

  const Password store_;
  const Password key_;
  PasswordCiphers ciphers_;
  std::vector<FoundKey> keys_;
  std::vector<Certificate> certificates_;
  std::vector<Certificate> entries_;  // those that Java lists: marked as trusted, or of a key
};

absl::Status Reader::Read(const PKCS12* file) {
  const Owned<STACK_OF(PKCS7), FreeSafes> safes(PKCS12_unpack_authsafes(file));
  if (safes == nullptr) return CorruptPkcs12();
  for (int i = 0; i < sk_PKCS7_num(safes.get()); ++i) {
    Q_RETURN_IF_ERROR(ReadSafe(sk_PKCS7_value(safes.get(), i)));
  }
  return absl::OkStatus();
}

absl::Status Reader::ReadSafe(PKCS7* safe) {
  Owned<Bags, FreeBags> bags;
  if (PKCS7_type_is_data(safe)) {
    bags.reset(PKCS12_unpack_p7data(safe));
  } else if (PKCS7_type_is_encrypted(safe) && safe->d.encrypted != nullptr &&
             safe->d.encrypted->enc_data != nullptr) {
    const PKCS7_ENC_CONTENT& content = *safe->d.encrypted->enc_data;
    if (content.algorithm == nullptr || content.enc_data == nullptr) return CorruptPkcs12();
    Q_ASSIGN_OR_RETURN(OSSL_LIB_CTX * context, ciphers_.ContextFor(content.algorithm));
    bags.reset(static_cast<Bags*>(
        PKCS12_item_decrypt_d2i_ex(content.algorithm, ASN1_ITEM_rptr(PKCS12_SAFEBAGS),
                                   store_.has_value() ? store_->c_str() : nullptr,
                                   static_cast<int>(store_.value_or("").size()), content.enc_data,
                                   /*zbuf=*/1, context, nullptr)));
    if (bags == nullptr) {
      return absl::InvalidArgumentError(
          store_.value_or("").empty()
              ? "the PKCS12 file needs a password"
              : "the password of the PKCS12 file is wrong, or the file is corrupt");
    }
  }
  if (bags == nullptr) return CorruptPkcs12();
  for (int i = 0; i < sk_PKCS12_SAFEBAG_num(bags.get()); ++i) {
    Q_RETURN_IF_ERROR(ReadBag(sk_PKCS12_SAFEBAG_value(bags.get(), i)));
  }
  return absl::OkStatus();
}

bool HasAttribute(const PKCS12_SAFEBAG* bag, const char* oid) {
  const Owned<ASN1_OBJECT, ASN1_OBJECT_free> kind(OBJ_txt2obj(oid, /*no_name=*/1));
  return X509at_get_attr_by_OBJ(PKCS12_SAFEBAG_get0_attrs(bag), kind.get(), -1) >= 0;
}

std::string AliasOf(PKCS12_SAFEBAG* bag) {
  char* name = PKCS12_get_friendlyname(bag);
  std::string alias = name == nullptr ? "" : name;
  OPENSSL_free(name);
  absl::AsciiStrToLower(&alias);
  return alias;
}

// Bags of other kinds, as of passwords and revoked certificates, are nothing to TLS.
absl::Status Reader::ReadBag(PKCS12_SAFEBAG* bag) {
  const int kind = PKCS12_SAFEBAG_get_nid(bag);
  if (kind == NID_pkcs8ShroudedKeyBag) {
    if (PKCS12_SAFEBAG_get0_pkcs8(bag) == nullptr) return CorruptPkcs12();
    keys_.push_back({AliasOf(bag), ciphers_.Open(PKCS12_SAFEBAG_get0_pkcs8(bag), key_)});
  } else if (kind == NID_keyBag) {
    if (PKCS12_SAFEBAG_get0_p8inf(bag) == nullptr) return CorruptPkcs12();
    PrivateKey key(EVP_PKCS82PKEY(PKCS12_SAFEBAG_get0_p8inf(bag)), EVP_PKEY_free);
    if (key == nullptr) return CorruptPkcs12();
    keys_.push_back({AliasOf(bag), std::move(key)});
  } else if (kind == NID_certBag && PKCS12_SAFEBAG_get_bag_nid(bag) == NID_x509Certificate) {
    Certificate certificate(PKCS12_SAFEBAG_get1_cert(bag), X509_free);
    if (certificate == nullptr) return CorruptPkcs12();
    if (HasAttribute(bag, kTrustedUsage) ||
        PKCS12_SAFEBAG_get0_attr(bag, NID_localKeyID) != nullptr) {
      entries_.push_back(certificate);
    }
    certificates_.push_back(std::move(certificate));
  }
  return absl::OkStatus();
}

KeyStore Reader::Result() const {
  KeyStore store;
  for (const FoundKey& found : keys_) AddKey(found.alias, found.key, certificates_, &store);
  // `openssl pkcs12 -export -nokeys` marks nothing: Java finds no entry at all in such a file.
  store.trusted = keys_.empty() && entries_.empty() ? certificates_ : entries_;
  return store;
}

bool IsCheckAffordable(const PKCS12* file) {
  const ASN1_INTEGER* rounds = nullptr;
  PKCS12_get0_mac(nullptr, nullptr, nullptr, &rounds, file);
  uint64_t number = 1;
  return rounds == nullptr ||
         (ASN1_INTEGER_get_uint64(&number, rounds) == 1 && number <= kMostPasswordRounds);
}

bool PasswordFits(PKCS12* file, const Password& password) {
  return PKCS12_verify_mac(file, password.has_value() ? password->c_str() : nullptr,
                           static_cast<int>(password.value_or("").size())) == 1;
}

}  // namespace

absl::StatusOr<KeyStore> ReadPkcs12(std::string_view bytes, const KeyStorePasswords& passwords) {
  const OpenSslErrors errors;
  const auto file = FromDer<d2i_PKCS12, PKCS12_free>(bytes);
  if (file == nullptr) return CorruptPkcs12();
  // Without a password Java reads what is open, and checks nothing.
  Password store = passwords.store;
  if (PKCS12_mac_present(file.get()) == 1) {
    if (!IsCheckAffordable(file.get())) return CorruptPkcs12();
    if (!PasswordFits(file.get(), store)) {
      if (!passwords.store.empty()) {
        return absl::InvalidArgumentError(
            "the password of the PKCS12 file is wrong, or the file is corrupt");
      }
      if (PasswordFits(file.get(), std::nullopt)) store = std::nullopt;
    }
  }
  const Password key = passwords.key.empty() ? store : passwords.key;
  Reader reader(std::move(store), key);
  Q_RETURN_IF_ERROR(reader.Read(file.get()));
  return reader.Result();
}

}  // namespace quorate
