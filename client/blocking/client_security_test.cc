#include "client/blocking/client_security.h"

#include <gtest/gtest.h>
#include <openssl/pkcs12.h>
#include <stdlib.h>
#include <unistd.h>

#include <chrono>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "base/posix/posix_file_system.h"
#include "client/blocking/cluster_access.h"
#include "security/keys/authority.h"
#include "security/keys/key_store.h"

namespace quorate {
namespace {

constexpr int64_t kNowMs = 1'798'000'000'000;  // 2026-12-23
constexpr char kSecret[] = "open sesame";

using Values = std::map<std::string, std::string>;

// Has an authority, and a key of alice in a PKCS12 file.
class ClientSecurityTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(files.CreateDirectories(directory).ok());
    const auto authority = Authority::Make("ca", kNowMs, std::chrono::hours(24));
    ASSERT_TRUE(authority.ok()) << authority.status();
    const auto alice = authority->Issue({.common_name = "alice", .for_client = true}, kNowMs);
    ASSERT_TRUE(alice.ok()) << alice.status();
    ca = authority->certificate_pem();
    certificate = alice->certificate;
    key = alice->key;
    Write("ca.pem", ca);
    const auto entry = KeyOf(*ReadKeyStore(key + certificate, {}));
    ASSERT_TRUE(entry.ok()) << entry.status();
    PKCS12* const store = PKCS12_create(kSecret, "alice", entry->key.get(), entry->chain[0].get(),
                                        nullptr, 0, 0, 0, 0, 0);
    unsigned char* bytes = nullptr;
    const int size = i2d_PKCS12(store, &bytes);
    ASSERT_GT(size, 0);
    Write("alice.jks", {reinterpret_cast<char*>(bytes), static_cast<size_t>(size)});
    OPENSSL_free(bytes);
    PKCS12_free(store);
  }
  void TearDown() override { EXPECT_TRUE(files.RemoveTree(directory).ok()); }

  void Write(const std::string& name, std::string_view text) {
    ASSERT_TRUE(files.WriteFileAtomically(directory + "/" + name, text).ok());
  }
  // As a file beside those keys says it.
  absl::StatusOr<ClientSecurity> Security(const Values& values) const {
    return SecurityIn({directory + "/client.properties", values});
  }
  std::string Refusal(const Values& values) const {
    const absl::Status status = Security(values).status();
    EXPECT_TRUE(absl::IsInvalidArgument(status)) << status;
    EXPECT_TRUE(absl::StartsWith(std::string(status.message()), directory + "/client.properties:"));
    return std::string(status.message());
  }

  PosixFileSystem files;
  const std::string directory = absl::StrCat(testing::TempDir(), "security-", getpid());
  std::string ca, certificate, key;  // PEM
};

TEST_F(ClientSecurityTest, IsNoneWhereNobodyAsksForIt) {
  // A trust store alone asks for nothing, as in Java, and need not be there.
  const auto security = Security({{"linger.ms", "5"}, {"ssl.truststore.location", "none"}});
  ASSERT_TRUE(security.ok()) << security.status();
  EXPECT_TRUE(security->is_plaintext());
  EXPECT_FALSE(security->uses_tls() || security->uses_sasl());
}

TEST_F(ClientSecurityTest, ReadsAUserAndHisPassword) {
  const auto security =
      Security({{"security.protocol", "sasl_plaintext"},
                {"sasl.mechanism", "SCRAM-SHA-256"},
                {"sasl.jaas.config",
                 "org.apache.kafka.common.security.scram.ScramLoginModule required "
                 "username=\"alice\" password=\"open sesame\";"}});
  ASSERT_TRUE(security.ok()) << security.status();
  EXPECT_TRUE(security->uses_sasl());
  EXPECT_FALSE(security->uses_tls());
  EXPECT_EQ(security->mechanism, "SCRAM-SHA-256");
  EXPECT_EQ(security->user, "alice");
  EXPECT_EQ(security->password, kSecret);
}

TEST_F(ClientSecurityTest, ReadsStoresBesideTheFile) {
  const auto security = Security({{"security.protocol", "SSL"},
                                  {"ssl.truststore.location", "ca.pem"},
                                  {"ssl.truststore.type", "PEM"},
                                  {"ssl.keystore.location", "alice.jks"},
                                  {"ssl.keystore.password", kSecret}});
  ASSERT_TRUE(security.ok()) << security.status();
  EXPECT_TRUE(security->check_host);
  EXPECT_EQ(ToPem(security->keys.trusted), ca);
  EXPECT_EQ(ToPem(security->keys.chain), certificate);
  EXPECT_EQ(ToPem(security->keys.key), key);
}

TEST_F(ClientSecurityTest, ReadsAPathAsItIsGivenFirst) {
  ASSERT_TRUE(files.CreateDirectories(directory + "/conf").ok());
  Write("conf/other.pem", ca);
  Write("other.pem", certificate);
  ASSERT_EQ(chdir(directory.c_str()), 0);
  const auto security =
      SecurityIn({"conf/client.properties",
                  {{"security.protocol", "SSL"}, {"ssl.truststore.location", "other.pem"}}});
  ASSERT_EQ(chdir("/"), 0);
  ASSERT_TRUE(security.ok()) << security.status();
  EXPECT_EQ(ToPem(security->keys.trusted), certificate);
}

TEST_F(ClientSecurityTest, ReadsKeysThatStandInTheSettings) {
  const auto security = Security({{"security.protocol", "SSL"},
                                  {"ssl.truststore.certificates", ca},
                                  {"ssl.keystore.key", key},
                                  {"ssl.keystore.certificate.chain", certificate}});
  ASSERT_TRUE(security.ok()) << security.status();
  EXPECT_EQ(ToPem(security->keys.trusted), ca);
  EXPECT_EQ(ToPem(security->keys.key), key);
}

// Whoever has a file for it has one for all tools.
TEST_F(ClientSecurityTest, KnowsLibrdkafkasNames) {
  Write("alice.key", key);
  Write("alice.pem", certificate);
  const auto security = Security({{"security.protocol", "sasl_ssl"},
                                  {"sasl.mechanisms", "PLAIN"},
                                  {"sasl.username", "alice"},
                                  {"sasl.password", kSecret},
                                  {"ssl.ca.location", "ca.pem"},
                                  {"ssl.key.location", "alice.key"},
                                  {"ssl.certificate.location", "alice.pem"}});
  ASSERT_TRUE(security.ok()) << security.status();
  EXPECT_EQ(security->mechanism, "PLAIN");
  EXPECT_EQ(security->user + ":" + security->password, "alice:open sesame");
  EXPECT_EQ(ToPem(security->keys.trusted), ca);
  EXPECT_EQ(ToPem(security->keys.key), key);
}

TEST_F(ClientSecurityTest, TrustsWhomTheMachineTrustsIfNobodyIsNamed) {
  setenv("SSL_CERT_FILE", (directory + "/ca.pem").c_str(), 1);
  const auto security = Security({{"security.protocol", "SSL"}});
  unsetenv("SSL_CERT_FILE");
  ASSERT_TRUE(security.ok()) << security.status();
  EXPECT_EQ(ToPem(security->keys.trusted), ca);
}

TEST_F(ClientSecurityTest, ChecksTheHostUnlessToldOtherwise) {
  const auto checks = [this](const std::string& algorithm) {
    return Security({{"security.protocol", "SSL"},
                     {"ssl.truststore.location", "ca.pem"},
                     {"ssl.endpoint.identification.algorithm", algorithm}})
        ->check_host;
  };
  EXPECT_TRUE(checks("https"));
  EXPECT_TRUE(checks("HTTPS"));
  EXPECT_FALSE(checks(""));
  EXPECT_FALSE(checks("none"));
}

TEST_F(ClientSecurityTest, AsksForNoCertificateOnlyIfToldSo) {
  const auto security =
      Security({{"security.protocol", "SSL"}, {"enable.ssl.certificate.verification", "false"}});
  ASSERT_TRUE(security.ok()) << security.status();
  EXPECT_TRUE(security->keys.trusted.empty());
}

TEST_F(ClientSecurityTest, NamesAWrongPasswordWithoutShowingIt) {
  Values values = {{"security.protocol", "SSL"},
                   {"ssl.truststore.location", "ca.pem"},
                   {"ssl.keystore.location", "alice.jks"},
                   {"ssl.keystore.password", "shut sesame"}};
  std::string refusal = Refusal(values);
  EXPECT_TRUE(absl::StrContains(refusal, "key store alice.jks")) << refusal;
  EXPECT_TRUE(absl::StrContains(refusal, "password")) << refusal;
  EXPECT_FALSE(absl::StrContains(refusal, "sesame")) << refusal;
  values = {{"security.protocol", "SASL_PLAINTEXT"},
            {"sasl.jaas.config", "Plain required username=alice password=open sesame;"}};
  refusal = Refusal(values);
  EXPECT_TRUE(absl::StrContains(refusal, "sasl.jaas.config")) << refusal;
  EXPECT_FALSE(absl::StrContains(refusal, "sesame")) << refusal;
}

TEST_F(ClientSecurityTest, NamesWhatIsWrong) {
  EXPECT_TRUE(absl::StrContains(Refusal({{"security.protocol", "TLS"}}), "security.protocol=TLS"));
  EXPECT_TRUE(absl::StrContains(
      Refusal({{"security.protocol", "SSL"}, {"ssl.truststore.location", "none.pem"}}),
      "trust store none.pem"));
  EXPECT_TRUE(absl::StrContains(
      Refusal({{"security.protocol", "SSL"}, {"ssl.endpoint.identification.algorithm", "ldaps"}}),
      "ssl.endpoint.identification.algorithm"));
}

TEST(ClusterAccess, HasTheSameLoginAtOtherServers) {
  const ClusterAccess access("a:1,b:2", {.protocol = "SSL"});
  EXPECT_EQ(access.At("c:3").servers(), "c:3");
  EXPECT_EQ(access.At("c:3").security().protocol, "SSL");
  EXPECT_TRUE(ClusterAccess::WithoutLogin("a:1").security().is_plaintext());
}

}  // namespace
}  // namespace quorate
