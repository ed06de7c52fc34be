#include <gtest/gtest.h>
#include <openssl/evp.h>
#include <openssl/pkcs12.h>
#include <openssl/x509.h>

#include "security/keys/authority.h"
#include "security/keys/certificate_view.h"
#include "security/keys/key_store.h"
#include "security/keys/openssl_call.h"

namespace quorate {
namespace {

constexpr int64_t kNowMs = 1'798'000'000'000;  // 2026-12-23

std::string Number(uint64_t value, int size) {
  std::string bytes;
  for (int i = size - 1; i >= 0; --i) bytes += static_cast<char>(value >> (8 * i));
  return bytes;
}

std::string Sized(int size, const std::string& bytes) { return Number(bytes.size(), size) + bytes; }

std::string Sha1(const std::string& text) {
  std::string digest(20, '\0');
  EVP_Digest(text.data(), text.size(), reinterpret_cast<unsigned char*>(digest.data()), nullptr,
             EVP_sha1(), nullptr);
  return digest;
}

// A password of ASCII characters, as Java has them.
std::string Wide(const std::string& password) {
  std::string wide;
  for (char c : password) wide += std::string(1, '\0') + c;
  return wide;
}

template <auto write, typename T>
std::string Der(const T* object) {
  unsigned char* der = nullptr;
  const int size = write(object, &der);
  std::string bytes(reinterpret_cast<const char*>(der), static_cast<size_t>(size));
  OPENSSL_free(der);
  return bytes;
}

std::string Closed(const PrivateKey& key, const std::string& password) {
  const Owned<PKCS8_PRIV_KEY_INFO, PKCS8_PRIV_KEY_INFO_free> info(EVP_PKEY2PKCS8(key.get()));
  const std::string plain = Der<i2d_PKCS8_PRIV_KEY_INFO>(info.get());
  const std::string salt(20, 's');
  std::string bytes = salt;
  std::string stream = salt;
  for (size_t i = 0; i < plain.size(); ++i) {
    if (i % 20 == 0) stream = Sha1(Wide(password) + stream);
    bytes += static_cast<char>(plain[i] ^ stream[i % 20]);
  }
  bytes += Sha1(Wide(password) + plain);
  const Owned<X509_SIG, X509_SIG_free> closed(X509_SIG_new());
  X509_ALGOR* algorithm = nullptr;
  ASN1_OCTET_STRING* content = nullptr;
  X509_SIG_getm(closed.get(), &algorithm, &content);
  X509_ALGOR_set0(algorithm, OBJ_txt2obj("1.3.6.1.4.1.42.2.17.1.1", 1), V_ASN1_NULL, nullptr);
  ASN1_OCTET_STRING_set(content, Unsigned(bytes), static_cast<int>(bytes.size()));
  return Der<i2d_X509_SIG>(closed.get());
}

// A file with a key whose password is "key", and a trusted certificate.
class JksTest : public testing::Test {
 protected:
  std::string File(int version = 2) const {
    const auto certificate = [version](const Certificate& of) {
      return (version == 2 ? Sized(2, "X.509") : "") + Sized(4, Der<i2d_X509>(of.get()));
    };
    std::string bytes = "\xFE\xED\xFE\xED" + Number(static_cast<uint64_t>(version), 4);
    bytes += Number(2, 4);
    bytes += Number(1, 4) + Sized(2, "alice") + Number(kNowMs, 8);
    bytes += Sized(4, Closed(own_.key, "key"));
    bytes += Number(2, 4) + certificate(own_.chain[0]) + certificate(own_.chain[1]);
    bytes += Number(2, 4) + Sized(2, "other") + Number(kNowMs, 8) + certificate(other_);
    return bytes + Sha1(Wide("store") + "Mighty Aphrodite" + bytes);
  }
  static std::string ErrorOf(const std::string& bytes, const KeyStorePasswords& passwords) {
    const auto store = ReadKeyStore(bytes, passwords);
    return std::string((store.ok() ? store->unread_keys : store.status()).message());
  }
  static std::string Trusted(const KeyStore& store) {
    std::string names;
    for (const Certificate& certificate : store.trusted) names += ViewOf(certificate).subject + " ";
    return names;
  }

  const Authority ca_ = *Authority::Make("ca", kNowMs, std::chrono::hours(1000));
  const IssuedCertificate alice_ = *ca_.Issue({.common_name = "alice", .for_client = true}, kNowMs);
  const KeyEntry own_ =
      *KeyOf(*ReadKeyStore(alice_.key + alice_.certificate + ca_.certificate_pem(), {}));
  const Certificate other_ =
      ReadKeyStore(Authority::Make("other", kNowMs, std::chrono::hours(1))->certificate_pem(), {})
          ->trusted.front();
};

TEST_F(JksTest, BothVersionsAreRead) {
  for (int version : {1, 2}) {
    const auto store = ReadKeyStore(File(version), {.store = "store", .key = "key"});
    ASSERT_TRUE(store.ok()) << store.status();
    const auto entry = KeyOf(*store);
    ASSERT_TRUE(entry.ok()) << entry.status();
    EXPECT_EQ(entry->alias, "alice");
    EXPECT_EQ(entry->chain.size(), 2u);
    EXPECT_EQ(ToPem(entry->key), alice_.key);
  }
}

TEST_F(JksTest, OfAKeyOnlyItsOwnCertificateIsTrusted) {
  EXPECT_EQ(Trusted(*ReadKeyStore(File(), {.store = "store"})), "CN=alice CN=other ");
}

TEST_F(JksTest, ADigestTellsDamageAndAWrongPassword) {
  const char* error = "the password of the JKS file is wrong, or the file is corrupt";
  EXPECT_EQ(ErrorOf(File(), {.store = "wrong"}), error);
  std::string damaged = File();
  damaged[20] = static_cast<char>(damaged[20] ^ 1);
  EXPECT_EQ(ErrorOf(damaged, {.store = "store"}), error);
}

TEST_F(JksTest, AKeyMayHaveAPasswordOfItsOwn) {
  EXPECT_EQ(ErrorOf(File(), {.store = "store"}),
            "private key \"alice\": its password is wrong, or it is corrupt");
  EXPECT_EQ(ErrorOf(File(), {.store = "store", .key = "key"}), "");
}

TEST_F(JksTest, WithoutAPasswordTheCertificatesAreRead) {
  const auto store = ReadKeyStore(File(), {});
  ASSERT_TRUE(store.ok()) << store.status();
  EXPECT_EQ(Trusted(*store), "CN=alice CN=other ");
  EXPECT_EQ(KeyOf(*store).status().message(), "private key \"alice\": it needs a password");
}

TEST_F(JksTest, LengthsBeyondTheFileAreErrors) {
  const std::string whole = File();
  for (size_t i = 4; i < whole.size(); i += 3) {
    ErrorOf(whole.substr(0, i), {.key = "key"});
    std::string changed = whole;
    changed[i] = '\xff';
    ErrorOf(changed, {.key = "key"});
  }
  const std::string endless = "\xFE\xED\xFE\xED" + Number(2, 4) + Number(0xffffffff, 4);
  EXPECT_EQ(ErrorOf(endless + std::string(20, '\0'), {}), "the JKS file is corrupt");
}

}  // namespace
}  // namespace quorate
