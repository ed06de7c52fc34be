#include "node/node_certificates.h"

#include <chrono>
#include <string>
#include <vector>

#include "base/posix/posix_file_system.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/node_settings.h"
#include "node/protection.h"
#include "security/keys/authority.h"
#include "security/tls/node_uri.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

using std::chrono::hours;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr int64_t kNow = 1'800'000'000'000;
constexpr int64_t kYearMs = 365LL * 24 * 3600 * 1000;

class NodeCertificatesTest : public ::testing::Test {
 protected:
  NodeCertificatesTest() {
    Write("/server.pem", ServerPem("server", {"localhost"}));
    Write("/clients.pem", authority_.certificate_pem());
  }

  std::string ServerPem(const std::string& name, const std::vector<std::string>& hosts,
                        hours lifetime = hours(24 * 365)) {
    const auto issued =
        authority_
            .Issue({.common_name = name, .hosts = hosts, .for_server = true, .lifetime = lifetime},
                   kNow)
            .value();
    return issued.key + issued.certificate;
  }
  std::string NodePem(int node) { return NodePem(node, authority_); }
  static std::string NodePem(int node, const Authority& authority) {
    const auto issued = authority
                            .Issue({.common_name = "n",
                                    .uri = NodeUri(NodeId(node)),
                                    .for_server = true,
                                    .for_client = true},
                                   kNow)
                            .value();
    return issued.key + issued.certificate;
  }
  std::string KeyOfRpc() const {
    return PosixFileSystem().ReadFile(certificates_->for_rpc().key, 1 << 20).value();
  }
  void Write(const std::string& path, const std::string& text) {
    ASSERT_TRUE(files_.WriteFileAtomically(path, text).ok());
  }

  // Of node 1, a cluster of its own with one listener that encrypts, and `settings`.
  absl::Status Read(const std::vector<std::string>& settings, int64_t now_ms = kNow) {
    std::vector<std::string> warnings;
    auto config = ParseServerConfig(
        NodeSettings(),
        "process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=1@127.0.0.1:9093\n"
        "listeners=SSL://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093\n"
        "ssl.keystore.location=/server.pem\n",
        "server.properties", settings, &warnings);
    if (!config.ok()) return config.status();
    config_ = *std::move(config);
    auto read = NodeCertificates::Read(config_, files_, now_ms);
    if (!read.ok()) return read.status();
    certificates_ = *std::move(read);
    return absl::OkStatus();
  }
  std::string ErrorOf(const std::vector<std::string>& settings, int64_t now_ms = kNow) {
    const absl::Status read = Read(settings, now_ms);
    EXPECT_EQ(read.code(), absl::StatusCode::kInvalidArgument) << read;
    return std::string(read.message());
  }

  const Authority authority_ = Authority::Make("authority", kNow, hours(24 * 3650)).value();
  MemoryFileSystem files_;
  ServerConfig config_;
  std::unique_ptr<NodeCertificates> certificates_;
};

TEST_F(NodeCertificatesTest, AListenerThatEncryptsHasAContext) {
  ASSERT_TRUE(Read({}).ok());
  EXPECT_NE(certificates_->Of("SSL"), nullptr);
  EXPECT_EQ(certificates_->Of("CONTROLLER"), nullptr);
  EXPECT_EQ(certificates_->Of(kHttpListener), nullptr);
  ASSERT_TRUE(Read({"quorate.http.listener=https://127.0.0.1:8080"}).ok());
  EXPECT_NE(certificates_->Of(kHttpListener), nullptr);
}

TEST_F(NodeCertificatesTest, WhatCannotBeUsedIsNamedWithItsSetting) {
  EXPECT_THAT(ErrorOf({"ssl.keystore.location=/none"}), HasSubstr("ssl.keystore.location: "));
  Write("/text", "no keys");
  EXPECT_THAT(ErrorOf({"listener.name.ssl.ssl.keystore.location=/text"}),
              HasSubstr("--override: listener.name.ssl.ssl.keystore.location: /text: "));
  EXPECT_THAT(ErrorOf({"ssl.truststore.location=/text"}), HasSubstr("ssl.truststore.location: "));
  EXPECT_THAT(ErrorOf({"ssl.cipher.suites=ROT13"}), HasSubstr("ROT13"));
  EXPECT_THAT(ErrorOf({"ssl.client.auth=required"}),
              HasSubstr("ssl.truststore.location is missing"));
}

TEST_F(NodeCertificatesTest, ACertificateThatIsOverStopsTheStart) {
  EXPECT_THAT(ErrorOf({}, kNow + 2 * kYearMs), HasSubstr("has expired"));
}

TEST_F(NodeCertificatesTest, KeysMayStandInTheSettings) {
  EXPECT_TRUE(Read({"ssl.keystore.location=", "ssl.keystore.key=" + ServerPem("a", {"b"}),
                    "ssl.truststore.certificates=" + authority_.certificate_pem(),
                    "ssl.client.auth=requested"})
                  .ok());
}

TEST_F(NodeCertificatesTest, ANodeThatIsAloneLetsInNobodyButItself) {
  ASSERT_TRUE(Read({}).ok());
  EXPECT_NE(certificates_->server_of_nodes(), nullptr);
  EXPECT_NE(certificates_->client_of_nodes(), nullptr);
  EXPECT_TRUE(certificates_->for_rpc().in_use());
  EXPECT_FALSE(certificates_->for_rpc().are_files);
}

TEST_F(NodeCertificatesTest, ANodesCertificateIsItsOwn) {
  Write("/node.pem", NodePem(2));
  const std::vector<std::string> settings = {"quorate.node.keystore.location=/node.pem",
                                             "quorate.node.truststore.location=/clients.pem"};
  EXPECT_THAT(ErrorOf(settings), HasSubstr("is that of node 2, and this is node 1"));
  Write("/node.pem", ServerPem("server", {"localhost"}));
  EXPECT_THAT(ErrorOf(settings), HasSubstr("not that of a node"));
  Write("/node.pem", NodePem(1));
  ASSERT_TRUE(Read(settings).ok());
  EXPECT_EQ(KeyOfRpc(), files_.ReadFile("/node.pem", 1 << 20).value());
}

TEST_F(NodeCertificatesTest, ANewCertificateTakesThePlaceOfTheOld) {
  ASSERT_TRUE(Read({}).ok());
  const auto before = certificates_->Of("SSL")->Get();
  EXPECT_THAT(certificates_->ReadAgain(kNow), IsEmpty());
  EXPECT_EQ(certificates_->Of("SSL")->Get(), before);  // nothing is new
  Write("/server.pem", ServerPem("server", {"localhost"}));
  EXPECT_THAT(certificates_->ReadAgain(kNow), IsEmpty());
  EXPECT_NE(certificates_->Of("SSL")->Get(), before);
}

TEST_F(NodeCertificatesTest, OneThatCannotBeUsedOrIsAnotherServersLeavesTheOld) {
  ASSERT_TRUE(Read({}).ok());
  const auto before = certificates_->Of("SSL")->Get();
  Write("/server.pem", ServerPem("another", {"localhost"}));
  EXPECT_THAT(certificates_->ReadAgain(kNow), ElementsAre(HasSubstr("ssl.allow.dn.changes")));
  EXPECT_THAT(certificates_->Certificates().begin()->second.not_renewed,
              HasSubstr("another subject"));
  Write("/server.pem", ServerPem("server", {"elsewhere"}));
  EXPECT_THAT(certificates_->ReadAgain(kNow), ElementsAre(HasSubstr("ssl.allow.san.changes")));
  Write("/server.pem", "half a fi");
  EXPECT_THAT(certificates_->ReadAgain(kNow), ElementsAre(HasSubstr("ssl.keystore.location")));
  EXPECT_EQ(certificates_->Of("SSL")->Get(), before);
}

TEST_F(NodeCertificatesTest, WhoAllowsItMayBecomeAnotherServer) {
  ASSERT_TRUE(Read({"ssl.allow.dn.changes=true", "ssl.allow.san.changes=true"}).ok());
  const auto before = certificates_->Of("SSL")->Get();
  Write("/server.pem", ServerPem("another", {"elsewhere"}));
  EXPECT_THAT(certificates_->ReadAgain(kNow), IsEmpty());
  EXPECT_NE(certificates_->Of("SSL")->Get(), before);
}

TEST_F(NodeCertificatesTest, ARenewalMayAddNamesAndWaitsUntilItIsValid) {
  ASSERT_TRUE(Read({}).ok());
  Write("/server.pem", ServerPem("server", {"more", "LOCALHOST"}));
  EXPECT_THAT(certificates_->ReadAgain(kNow - kYearMs), ElementsAre(HasSubstr("not valid yet")));
  EXPECT_THAT(certificates_->ReadAgain(kNow), IsEmpty());
  ASSERT_TRUE(Read({"listener.name.ssl.ssl.allow.san.changes=true"}).ok());
  Write("/server.pem", ServerPem("server", {"other"}));
  EXPECT_THAT(certificates_->ReadAgain(kNow), IsEmpty());
}

TEST_F(NodeCertificatesTest, ANodeChangesItsCaOnlyThroughATruststoreWithBoth) {
  const std::string first = NodePem(1);
  Write("/node.pem", first);
  ASSERT_TRUE(Read({"quorate.node.keystore.location=/node.pem",
                    "quorate.node.truststore.location=/clients.pem"})
                  .ok());
  const Authority next = Authority::Make("authority", kNow, hours(240)).value();
  const std::string second = NodePem(1, next);
  Write("/node.pem", second);
  for (const std::string& trusted : {next.certificate_pem(), next.certificate_pem(),
                                     authority_.certificate_pem() + next.certificate_pem()}) {
    Write("/clients.pem", trusted);
    EXPECT_THAT(certificates_->ReadAgain(kNow), ElementsAre(HasSubstr("would reject")));
    EXPECT_EQ(KeyOfRpc(), first);
  }
  EXPECT_THAT(certificates_->ReadAgain(kNow), IsEmpty());
  EXPECT_EQ(KeyOfRpc(), second);
}

TEST_F(NodeCertificatesTest, JavasProtocolAndCipherListsWorkUnlessNoClientCouldConnect) {
  EXPECT_TRUE(Read({"ssl.enabled.protocols=TLSv1.2,TLSv1.1,TLSv1",
                    "ssl.cipher.suites=TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,TLS_EMPTY_"
                    "RENEGOTIATION_INFO_SCSV"})
                  .ok());
  EXPECT_THAT(ErrorOf({"ssl.enabled.protocols=TLSv1.1"}), HasSubstr("not served"));
  EXPECT_THAT(ErrorOf({"ssl.cipher.suites=TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"}),
              HasSubstr("no client could connect"));
  EXPECT_THAT(
      ErrorOf({"ssl.enabled.protocols=TLSv1.2", "ssl.cipher.suites=TLS_AES_128_GCM_SHA256"}),
      HasSubstr("no client could connect"));
}

TEST_F(NodeCertificatesTest, ASettingThatSecuresIsNeverSilentlyOverridden) {
  const std::string key = "ssl.keystore.key=" + ServerPem("inline", {"b"});
  EXPECT_THAT(ErrorOf({key}), HasSubstr("is set too"));
  ASSERT_TRUE(
      Read({"listener.name.ssl." + key, "quorate.http.listener=HTTPS://127.0.0.1:8080"}).ok());
  EXPECT_EQ(certificates_->Certificates().at("SSL").view.subject, "CN=inline");
  EXPECT_NE(certificates_->Of(kHttpListener), nullptr);
  EXPECT_THAT(ErrorOf({"listener.name.http.ssl.client.auth=required"}), HasSubstr("https://"));
  EXPECT_THAT(ErrorOf({"quorate.http.listener=tls://127.0.0.1:8080"}), HasSubstr("https://"));
  EXPECT_THAT(ErrorOf({"listener.security.protocol.map=SSL:PLAINTEXT,SSL:SSL"}),
              HasSubstr("two different"));
  EXPECT_THAT(ErrorOf({"listener.name.sasl_ssl.ssl.client.auth=required"}),
              HasSubstr("no listener"));
}

TEST_F(NodeCertificatesTest, TheConsoleNamesUsersByCertificatesOnlyAsAListenerDoesOrOnRequest) {
  std::vector<std::string> settings = {"ssl.client.auth=required",
                                       "ssl.truststore.location=/clients.pem"};
  for (const auto& [more, names] :
       {std::pair("quorate.http.listener=https://127.0.0.1:8080", true),
        {"listener.name.ssl.ssl.principal.mapping.rules=RULE:a/b/", false},
        {"listener.name.http.ssl.client.auth=requested", true}}) {
    settings.emplace_back(more);
    ASSERT_TRUE(Read(settings).ok());
    EXPECT_EQ(MakeDoorSettings(config_, "cluster").certificate_names_user, names) << more;
  }
}

TEST_F(NodeCertificatesTest, TheConsoleTakesOnlyPasswordsThatNeedNoCertificate) {
  std::vector<std::string> settings = {
      "listeners=SASL_SSL://127.0.0.1:9092,SASL_PLAINTEXT://127.0.0.1:9094,CONTROLLER://"
      "127.0.0.1:9093",
      "ssl.truststore.location=/clients.pem", "sasl.enabled.mechanisms=SCRAM-SHA-256",
      "listener.name.sasl_ssl.sasl.enabled.mechanisms=PLAIN",
      "sasl.jaas.config=PlainLoginModule required user_bob=\"b\";"};
  ASSERT_TRUE(Read(settings).ok());
  EXPECT_TRUE(MakeDoorSettings(config_, "").logins.plain_users.contains("bob"));
  settings.emplace_back("listener.name.sasl_ssl.ssl.client.auth=required");
  ASSERT_TRUE(Read(settings).ok());
  EXPECT_TRUE(MakeDoorSettings(config_, "").logins.plain_users.empty());
  EXPECT_TRUE(ConsoleAcceptsScramUsers(config_));
  settings.emplace_back("listener.name.sasl_ssl.plain.sasl.jaas.config=");
  EXPECT_THAT(ErrorOf(settings), HasSubstr("is empty"));
}

TEST_F(NodeCertificatesTest, TheConsoleTakesOnlyMechanismsThatNeedNoCertificate) {
  std::vector<std::string> settings = {
      "listeners=SASL_SSL://127.0.0.1:9092,SASL_PLAINTEXT://127.0.0.1:9094,CONTROLLER://"
      "127.0.0.1:9093",
      "ssl.truststore.location=/clients.pem", "sasl.enabled.mechanisms=SCRAM-SHA-256",
      "listener.name.sasl_ssl.sasl.enabled.mechanisms=SCRAM-SHA-512"};
  ASSERT_TRUE(Read(settings).ok());
  EXPECT_TRUE(AdmitsControllerConsoles(config_));
  settings.emplace_back("listener.name.sasl_ssl.ssl.client.auth=required");
  ASSERT_TRUE(Read(settings).ok());
  EXPECT_EQ(MakeDoorSettings(config_, "").logins.mechanisms,
            std::vector<std::string>{"SCRAM-SHA-256"});
  EXPECT_FALSE(AdmitsControllerConsoles(config_));
}

TEST_F(NodeCertificatesTest, ACustomLoginModuleIsRejected) {
  for (const std::string name : {"com.example.PlainLoginModule", "LdapLoginModule"}) {
    EXPECT_THAT(ErrorOf({"listeners=SASL_SSL://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
                         "sasl.enabled.mechanisms=PLAIN",
                         "sasl.jaas.config=" + name + " required user_bob=\"b\";"}),
                HasSubstr("custom login module"));
  }
}

}  // namespace
}  // namespace quorate
