#include "security/keys/key_store.h"

#include <gtest/gtest.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/provider.h>
#include <openssl/x509.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "security/keys/authority.h"
#include "security/keys/certificate_view.h"
#include "security/keys/openssl_call.h"

namespace quorate {
namespace {

constexpr int64_t kNowMs = 1'798'000'000'000;  // 2026-12-23
constexpr char kPassword[] = "pass wörd";

// "CN=a CN=b"
std::string Names(const std::vector<Certificate>& certificates) {
  std::string names;
  for (const Certificate& certificate : certificates) {
    names += (names.empty() ? "" : " ") + ViewOf(certificate).subject;
  }
  return names;
}

// "alice: CN=alice CN=ca; bob: ..."
std::string Keys(const KeyStore& store) {
  std::string keys;
  for (const KeyEntry& entry : store.keys) {
    keys += (keys.empty() ? "" : "; ") + entry.alias + ": " + Names(entry.chain);
  }
  return keys;
}

std::string ErrorOf(std::string_view bytes, const KeyStorePasswords& passwords = {}) {
  const auto store = ReadKeyStore(bytes, passwords);
  if (store.ok()) return std::string(store->unread_keys.message());
  EXPECT_TRUE(absl::IsInvalidArgument(store.status()));
  return std::string(store.status().message());
}

std::string TextOf(const Owned<BIO, BIO_free>& bio) {
  char* text = nullptr;
  const auto size = static_cast<size_t>(BIO_get_mem_data(bio.get(), &text));
  return {text, size};
}

Owned<BIO, BIO_free> NewBio() { return Owned<BIO, BIO_free>(BIO_new(BIO_s_mem())); }

// An authority, alice's certificate of it, and another that nobody uses.
class KeyStoreTest : public testing::Test {
 protected:
  static IssuedCertificate Issue(const Authority& authority, const std::string& name) {
    return *authority.Issue({.common_name = name, .for_client = true}, kNowMs);
  }
  static KeyEntry EntryOf(const IssuedCertificate& issued) {
    return *KeyOf(*ReadKeyStore(issued.certificate + issued.key, {}));
  }

  const Authority ca_ = *Authority::Make("ca", kNowMs, std::chrono::hours(1000));
  const Authority other_ = *Authority::Make("other", kNowMs, std::chrono::hours(1000));
  const IssuedCertificate alice_ = Issue(ca_, "alice");
  const IssuedCertificate bob_ = Issue(ca_, "bob");
};

using PemTest = KeyStoreTest;

TEST_F(PemTest, AKeyGetsItsCertificateAndWhoSignedIt) {
  const auto store = ReadKeyStore(
      other_.certificate_pem() + ca_.certificate_pem() + alice_.key + alice_.certificate, {});
  ASSERT_TRUE(store.ok()) << store.status();
  EXPECT_EQ(Keys(*store), ": CN=alice CN=ca");
  EXPECT_TRUE(store->unread_keys.ok());
}

TEST_F(PemTest, AllCertificatesAreTrusted) {
  const auto store = ReadKeyStore(
      other_.certificate_pem() + ca_.certificate_pem() + alice_.key + alice_.certificate, {});
  EXPECT_EQ(Names(*TrustedIn(*store)), "CN=other CN=ca CN=alice");
}

TEST_F(PemTest, LinesMayEndInAnyWayAndHaveTextBetweenThem) {
  const std::string text = "0 s:CN = alice\n" + alice_.certificate + "Bag Attributes\n  x: y\n" +
                           alice_.key + "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n" +
                           "-----END EC PARAMETERS-----";
  for (const std::string& way :
       {text, "\xEF\xBB\xBF" + text, absl::StrReplaceAll(text, {{"\n", "\r\n"}}),
        absl::StrReplaceAll(text, {{"\n", "\n    "}}), absl::StrReplaceAll(text, {{"\n", " "}})}) {
    const auto store = ReadKeyStore(way, {});
    ASSERT_TRUE(store.ok()) << store.status() << way;
    EXPECT_EQ(Keys(*store), ": CN=alice") << store->unread_keys;
  }
}

// A certificate of `key` that it has signed itself.
std::string SelfSigned(EVP_PKEY* key) {
  const Certificate certificate(X509_new(), X509_free);
  X509_gmtime_adj(X509_getm_notBefore(certificate.get()), 0);
  X509_gmtime_adj(X509_getm_notAfter(certificate.get()), 1000);
  X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate.get()), "CN", MBSTRING_ASC,
                             Unsigned("self"), -1, -1, 0);
  X509_set_issuer_name(certificate.get(), X509_get_subject_name(certificate.get()));
  X509_set_pubkey(certificate.get(), key);
  X509_sign(certificate.get(), key, EVP_sha256());
  return ToPem({certificate});
}

TEST_F(PemTest, KeysAreReadInAllTheirForms) {
  const std::pair<const char*, EVP_PKEY*> keys[] = {{"EC", EVP_EC_gen("P-384")},
                                                    {"RSA", EVP_RSA_gen(2048)}};
  for (const auto& [name, made] : keys) {
    const PrivateKey key(made, EVP_PKEY_free);
    const auto old = NewBio();
    PEM_write_bio_PrivateKey_traditional(old.get(), made, nullptr, nullptr, 0, nullptr, nullptr);
    EXPECT_NE(TextOf(old).find(name), std::string::npos);
    const auto old_encrypted = NewBio();
    PEM_write_bio_PrivateKey_traditional(old_encrypted.get(), made, EVP_aes_128_cbc(),
                                         Unsigned(kPassword), sizeof kPassword - 1, nullptr,
                                         nullptr);
    EXPECT_NE(TextOf(old_encrypted).find("Proc-Type"), std::string::npos);
    const auto encrypted = NewBio();
    PEM_write_bio_PKCS8PrivateKey(encrypted.get(), made, EVP_aes_256_cbc(), kPassword,
                                  sizeof kPassword - 1, nullptr, nullptr);
    for (const std::string& text :
         {ToPem(key), TextOf(old), TextOf(old_encrypted), TextOf(encrypted)}) {
      const auto store = ReadKeyStore(text + SelfSigned(made), {.key = kPassword});
      ASSERT_TRUE(store.ok()) << store.status();
      EXPECT_EQ(Keys(*store), ": CN=self") << store->unread_keys << text;
    }
    for (const std::string& text : {TextOf(old_encrypted), TextOf(encrypted)}) {
      EXPECT_EQ(ErrorOf(text + SelfSigned(made)), "private key: it needs a password");
      EXPECT_EQ(ErrorOf(text + SelfSigned(made), {.key = "wrong"}),
                "private key: its password is wrong, or it is corrupt");
    }
  }
}

TEST_F(PemTest, AKeyWithoutItsCertificateIsNone) {
  const auto store = ReadKeyStore(alice_.key + bob_.certificate, {});
  EXPECT_EQ(KeyOf(*store).status().message(),
            "private key: none of the certificates belongs to it");
  EXPECT_EQ(Names(*TrustedIn(*store)), "CN=bob");
}

TEST_F(PemTest, DamageIsNamed) {
  const std::string& text = alice_.certificate;
  EXPECT_EQ(ErrorOf(text.substr(0, text.size() - 30)), "the PEM block \"CERTIFICATE\" is corrupt");
  EXPECT_EQ(ErrorOf(absl::StrReplaceAll(text, {{"MII", "MI?"}})),
            "the PEM block \"CERTIFICATE\" is corrupt");
  EXPECT_EQ(ErrorOf(absl::StrReplaceAll(text, {{"CERTIFICATE", "X"}})),
            "there is neither a certificate nor a private key in it");
}

using Pkcs12Test = KeyStoreTest;

struct Pkcs12Content {
  const IssuedCertificate* own = nullptr;
  std::vector<std::string> others = {};  // certificates
  int key_cipher = 0;                    // 0: as `openssl pkcs12` has it today
  int cipher = 0;
  int rounds = 1;
  const char* password = kPassword;
};

std::string Pkcs12Of(const Pkcs12Content& content) {
  // The old ciphers are apart from all else here as well.
  const Owned<OSSL_LIB_CTX, OSSL_LIB_CTX_free> context(OSSL_LIB_CTX_new());
  const Owned<OSSL_PROVIDER, OSSL_PROVIDER_unload> usual(
      OSSL_PROVIDER_load(context.get(), "default"));
  const Owned<OSSL_PROVIDER, OSSL_PROVIDER_unload> old(OSSL_PROVIDER_load(context.get(), "legacy"));
  KeyEntry own;
  if (content.own != nullptr) {
    own = *KeyOf(*ReadKeyStore(content.own->certificate + content.own->key, {}));
  }
  STACK_OF(X509)* others = sk_X509_new_null();
  std::vector<Certificate> kept;
  for (const std::string& pem : content.others) {
    kept.push_back(TrustedIn(*ReadKeyStore(pem, {}))->front());
    sk_X509_push(others, kept.back().get());
  }
  const Owned<PKCS12, PKCS12_free> file(PKCS12_create_ex(
      content.password, "Alice", own.key.get(), own.key == nullptr ? nullptr : own.chain[0].get(),
      others, content.key_cipher, content.cipher, content.rounds, content.rounds, 0, context.get(),
      nullptr));
  sk_X509_free(others);
  EXPECT_NE(file, nullptr);
  const auto bio = NewBio();
  i2d_PKCS12_bio(bio.get(), file.get());
  return TextOf(bio);
}

TEST_F(Pkcs12Test, AKeyGetsItsCertificateAndWhoSignedIt) {
  const std::string bytes =
      Pkcs12Of({.own = &alice_, .others = {other_.certificate_pem(), ca_.certificate_pem()}});
  const auto store = ReadKeyStore(bytes, {.store = kPassword});
  ASSERT_TRUE(store.ok()) << store.status();
  EXPECT_EQ(Keys(*store), "alice: CN=alice CN=ca");
}

TEST_F(Pkcs12Test, OfAKeyOnlyItsOwnCertificateIsTrusted) {
  const std::string bytes =
      Pkcs12Of({.own = &alice_, .others = {other_.certificate_pem(), ca_.certificate_pem()}});
  EXPECT_EQ(Names(*TrustedIn(*ReadKeyStore(bytes, {.store = kPassword}))), "CN=alice");
}

TEST_F(Pkcs12Test, WithoutAKeyAllAreTrusted) {
  const std::string bytes = Pkcs12Of({.others = {other_.certificate_pem(), ca_.certificate_pem()}});
  const auto store = ReadKeyStore(bytes, {.store = kPassword});
  EXPECT_EQ(Names(*TrustedIn(*store)), "CN=other CN=ca");
  EXPECT_EQ(KeyOf(*store).status().message(), "there is no private key in it");
}

TEST_F(Pkcs12Test, FilesOfOldJavaAreRead) {
  const std::string bytes = Pkcs12Of({.own = &alice_,
                                      .key_cipher = NID_pbe_WithSHA1And3_Key_TripleDES_CBC,
                                      .cipher = NID_pbe_WithSHA1And40BitRC2_CBC});
  const auto store = ReadKeyStore(bytes, {.store = kPassword});
  ASSERT_TRUE(store.ok()) << store.status();
  EXPECT_EQ(Keys(*store), "alice: CN=alice");
  // No one else comes to have the old ciphers by that.
  EXPECT_EQ(OSSL_PROVIDER_available(nullptr, "legacy"), 0);
}

TEST_F(Pkcs12Test, WhereOldCiphersAreMissingTheErrorSaysWhatToDo) {
  const std::string bytes = Pkcs12Of({.own = &alice_, .cipher = NID_pbe_WithSHA1And40BitRC2_CBC});
  setenv("OPENSSL_MODULES", testing::TempDir().c_str(), 1);
  const std::string error = ErrorOf(bytes, {.store = kPassword});
  unsetenv("OPENSSL_MODULES");
  EXPECT_NE(error.find("OpenSSL's legacy provider"), std::string::npos) << error;
  EXPECT_NE(error.find("keytool (-importkeystore)"), std::string::npos) << error;
}

TEST_F(Pkcs12Test, AWrongOrMissingPasswordIsNamed) {
  const std::string bytes = Pkcs12Of({.own = &alice_});
  EXPECT_EQ(ErrorOf(bytes, {.store = "wrong"}),
            "the password of the PKCS12 file is wrong, or the file is corrupt");
  EXPECT_EQ(ErrorOf(bytes), "the PKCS12 file needs a password");
  EXPECT_EQ(ErrorOf(bytes, {.store = kPassword, .key = "wrong"}),
            "private key \"alice\": its password is wrong, or it is corrupt");
}

TEST_F(Pkcs12Test, WhatIsOpenNeedsNoPassword) {
  const Pkcs12Content open{.own = &alice_, .cipher = -1};
  const auto store = ReadKeyStore(Pkcs12Of(open), {});
  ASSERT_TRUE(store.ok()) << store.status();
  EXPECT_EQ(Names(*TrustedIn(*store)), "CN=alice");
  EXPECT_FALSE(KeyOf(*store).ok());
  const Pkcs12Content empty{.own = &alice_, .password = ""};
  EXPECT_EQ(Keys(*ReadKeyStore(Pkcs12Of(empty), {})), "alice: CN=alice");
}

TEST_F(Pkcs12Test, TooManyRoundsAreNotBegun) {
  const auto file = FromDer<d2i_PKCS12, PKCS12_free>(Pkcs12Of({.own = &alice_, .rounds = 2}));
  const ASN1_INTEGER* rounds = nullptr;
  PKCS12_get0_mac(nullptr, nullptr, nullptr, &rounds, file.get());
  ASN1_INTEGER_set(const_cast<ASN1_INTEGER*>(rounds), INT32_MAX);
  const auto bio = NewBio();
  i2d_PKCS12_bio(bio.get(), file.get());
  EXPECT_EQ(ErrorOf(TextOf(bio), {.store = kPassword}), "the PKCS12 file is corrupt");

  const Owned<X509_ALGOR, X509_ALGOR_free> slow(
      PKCS5_pbe2_set(EVP_aes_128_cbc(), INT32_MAX, nullptr, 0));
  const KeyEntry entry = EntryOf(alice_);
  const Owned<PKCS8_PRIV_KEY_INFO, PKCS8_PRIV_KEY_INFO_free> plain(EVP_PKEY2PKCS8(entry.key.get()));
  const Owned<X509_SIG, X509_SIG_free> key(
      PKCS8_encrypt(-1, EVP_aes_128_cbc(), kPassword, -1, nullptr, 0, 1, plain.get()));
  X509_ALGOR* algorithm = nullptr;
  X509_SIG_getm(key.get(), &algorithm, nullptr);
  X509_ALGOR_copy(algorithm, slow.get());
  const auto pem = NewBio();
  PEM_write_bio_PKCS8(pem.get(), key.get());
  EXPECT_EQ(ErrorOf(TextOf(pem), {.key = kPassword}),
            "private key: it is corrupt, or its password goes through more than 1000000 rounds");
}

TEST_F(KeyStoreTest, TheFirstKeyByNameIsUsed) {
  KeyStore store;
  EXPECT_TRUE(absl::IsInvalidArgument(KeyOf(store).status()));
  store.keys = {EntryOf(bob_), EntryOf(alice_)};
  store.keys[0].alias = "b";
  store.keys[1].alias = "a";
  EXPECT_EQ(Names(KeyOf(store)->chain), "CN=alice");
}

TEST_F(KeyStoreTest, AStoreWithoutCertificatesTrustsNobody) {
  EXPECT_TRUE(absl::IsInvalidArgument(TrustedIn(KeyStore()).status()));
}

TEST_F(KeyStoreTest, WhatIsWrittenAsPemCanBeRead) {
  const KeyEntry entry = EntryOf(alice_);
  EXPECT_EQ(ToPem(entry.chain), alice_.certificate);
  EXPECT_EQ(ToPem(entry.key), alice_.key);
  EXPECT_EQ(ToPem(std::vector<Certificate>()), "");
}

TEST_F(KeyStoreTest, OtherFormatsAreNamed) {
  EXPECT_EQ(ErrorOf(""), "it is neither PEM nor PKCS12 nor JKS");
  EXPECT_NE(ErrorOf("\xCE\xCE\xCE\xCE").find("JCEKS"), std::string::npos);
  EXPECT_NE(ErrorOf(std::string("\xFF\xFE-\0-\0", 6)).find("UTF-16"), std::string::npos);
  const auto bio = NewBio();
  i2d_X509_bio(bio.get(), EntryOf(alice_).chain.front().get());
  EXPECT_NE(ErrorOf(TextOf(bio)).find("write it as PEM"), std::string::npos);
}

TEST_F(KeyStoreTest, DamagedFilesAreErrors) {
  const auto key_in = [](std::string_view bytes) -> absl::StatusOr<KeyEntry> {
    const auto store = ReadKeyStore(bytes, {.store = kPassword});
    if (store.ok()) return KeyOf(*store);
    EXPECT_TRUE(absl::IsInvalidArgument(store.status()));
    return store.status();
  };
  const KeyEntry original = EntryOf(alice_);
  const std::string pem = alice_.certificate + alice_.key.substr(0, alice_.key.size() - 1);
  for (const std::string& whole : {Pkcs12Of({.own = &alice_, .cipher = -1}), pem}) {
    ASSERT_TRUE(key_in(whole).ok());
    for (size_t i = 0; i < whole.size(); ++i) {
      EXPECT_FALSE(key_in(whole.substr(0, i)).ok()) << "cut at " << i;
      std::string changed = whole;
      changed[i] = static_cast<char>(changed[i] ^ (1 << (i % 8)));
      ErrorOf(changed);  // Without the password, the parser goes past the MAC.
      const auto entry = key_in(changed);
      // PEM has no checksum, so one base64 digit can pass for another.
      const bool is_digit = absl::ascii_isalnum(changed[i]) || changed[i] == '+' ||
                            changed[i] == '/' || changed[i] == '=';
      if (!entry.ok() || (whole == pem && is_digit)) continue;
      // A bit that carries no content.
      EXPECT_EQ(X509_cmp(entry->chain[0].get(), original.chain[0].get()), 0) << "flip at " << i;
      EXPECT_EQ(EVP_PKEY_eq(entry->key.get(), original.key.get()), 1) << "flip at " << i;
    }
  }
}

// Files of the keytool that is installed.
class KeytoolTest : public KeyStoreTest {
 protected:
  void SetUp() override {
    if (std::system("command -v keytool >/dev/null") != 0) GTEST_SKIP() << "there is no keytool";
  }

  static std::string File(const std::string& name) { return testing::TempDir() + "/" + name; }
  static void Run(const std::string& arguments) {
    const std::string command =
        "keytool -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -storepass secret1 " + arguments +
        " >" + File("keytool.log") + " 2>&1";
    ASSERT_EQ(std::system(command.c_str()), 0) << command << Read("keytool.log");
  }
  static std::string Read(const std::string& name) {
    std::ostringstream text;
    text << std::ifstream(File(name), std::ios::binary).rdbuf();
    return text.str();
  }
  // The file that keytool makes of a key and a certificate that is trusted.
  std::string Make(const std::string& name, const std::string& options) const {
    const std::string store = options + " -keystore " + File(name);
    std::remove(File(name).c_str());
    std::ofstream(File("ca.pem")) << ca_.certificate_pem();
    Run(store + " -genkeypair -alias Own -keyalg EC -dname 'CN=Own, O=Test'");
    Run(store + " -importcert -noprompt -alias Ca -file " + File("ca.pem"));
    return Read(name);
  }
};

TEST_F(KeytoolTest, ItsFilesAreRead) {
  const std::pair<const char*, const char*> kinds[] = {
      {"today.p12", "-storetype PKCS12"},
      {"old.p12", "-storetype PKCS12 -J-Dkeystore.pkcs12.legacy"},
      {"old.jks", "-storetype JKS -keypass secret1"},
  };
  for (const auto& [name, options] : kinds) {
    const std::string bytes = Make(name, options);
    const auto store = ReadKeyStore(bytes, {.store = "secret1"});
    ASSERT_TRUE(store.ok()) << name << store.status();
    EXPECT_EQ(Keys(*store), "own: CN=Own,O=Test") << name;
    EXPECT_EQ(Names(store->trusted).size(), std::string("CN=Own,O=Test CN=ca").size()) << name;
    EXPECT_NE(Names(store->trusted).find("CN=ca"), std::string::npos) << name;
    EXPECT_NE(ErrorOf(bytes, {.store = "secret2"}).find("is wrong"), std::string::npos) << name;
  }
}

TEST_F(KeytoolTest, ItsTrustStoresHaveNoKey) {
  std::ofstream(File("ca.pem")) << ca_.certificate_pem();
  std::remove(File("trust.p12").c_str());
  Run("-keystore " + File("trust.p12") + " -importcert -noprompt -alias Ca -file " +
      File("ca.pem"));
  const auto store = ReadKeyStore(Read("trust.p12"), {.store = "secret1"});
  ASSERT_TRUE(store.ok()) << store.status();
  EXPECT_EQ(Names(*TrustedIn(*store)), "CN=ca");
  EXPECT_TRUE(store->keys.empty());
}

}  // namespace
}  // namespace quorate
