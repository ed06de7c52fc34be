#include "node/config/image_security.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "node/config/environment.h"
#include "security/login/jaas.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

class ImageSecurityTest : public ::testing::Test {
 protected:
  void Write(const std::string& path, const std::string& text) {
    ASSERT_TRUE(files_.CreateDirectories(path.substr(0, path.rfind('/'))).ok());
    ASSERT_TRUE(files_.WriteFileAtomically(path, text).ok());
  }
  std::map<std::string, std::string> Translated(const std::vector<std::string>& variables) {
    std::vector<Property> settings = SettingsIn(variables);
    const absl::Status done = TranslateImageSecurity(files_, &settings);
    EXPECT_TRUE(done.ok()) << done;
    std::map<std::string, std::string> values;
    for (const Property& one : settings) values[one.key] = one.value;
    return values;
  }
  MemoryFileSystem files_;
};

TEST_F(ImageSecurityTest, FilesOfKafkasImageBecomeSettings) {
  Write("/etc/kafka/secrets/keystore_creds", "sesame\n");
  const auto values = Translated(
      {"KAFKA_SSL_KEYSTORE_FILENAME=kafka.keystore.jks",
       "KAFKA_SSL_KEYSTORE_CREDENTIALS=keystore_creds", "KAFKA_SSL_KEY_CREDENTIALS=keystore_creds",
       "KAFKA_SSL_TRUSTSTORE_FILENAME=t.jks", "KAFKA_SSL_TRUSTSTORE_LOCATION=/mine.jks"});
  EXPECT_EQ(values, (std::map<std::string, std::string>{
                        {"ssl.keystore.location", "/etc/kafka/secrets/kafka.keystore.jks"},
                        {"ssl.keystore.password", "sesame"},
                        {"ssl.key.password", "sesame"},
                        {"ssl.truststore.location", "/mine.jks"}}));
}

TEST_F(ImageSecurityTest, AMissingFileIsNamedWithItsVariable) {
  std::vector<Property> settings = SettingsIn({"KAFKA_SSL_KEY_CREDENTIALS=creds"});
  const std::string said(TranslateImageSecurity(files_, &settings).message());
  EXPECT_NE(said.find("KAFKA_SSL_KEY_CREDENTIALS: /etc/kafka/secrets/creds"), std::string::npos)
      << said;
}

TEST_F(ImageSecurityTest, UsersAndCertificatesOfBitnamisImage) {
  Write("/run/secrets/passwords", "one,t\"wo");
  const auto values =
      Translated({"KAFKA_CLIENT_USERS=alice,bob", "KAFKA_TLS_TYPE=JKS",
                  "KAFKA_CLIENT_PASSWORDS_FILE=/run/secrets/passwords",
                  "KAFKA_CERTIFICATE_PASSWORD=sesame", "KAFKA_TLS_CLIENT_AUTH=required"});
  EXPECT_EQ(values.at("ssl.client.auth"), "required");
  EXPECT_EQ(values.at("ssl.keystore.location"), "/bitnami/kafka/config/certs/kafka.keystore.jks");
  EXPECT_EQ(values.at("ssl.keystore.password"), "sesame");
  const auto modules = ParseJaas(values.at("sasl.jaas.config"));
  ASSERT_TRUE(modules.ok()) << modules.status();
  EXPECT_EQ(modules->front().options.at("user_alice"), "one");
  EXPECT_EQ(modules->front().options.at("user_bob"), "t\"wo");

  std::vector<Property> settings = SettingsIn({"KAFKA_CLIENT_USERS=alice"});
  EXPECT_EQ(TranslateImageSecurity(files_, &settings).code(), absl::StatusCode::kInvalidArgument);
}

TEST_F(ImageSecurityTest, BitnamisDefaultsCountWhereItsFilesAre) {
  Write("/opt/bitnami/kafka/config/certs/kafka.keystore.jks", "x");
  const auto values = Translated({"KAFKA_CLIENT_USERS=a", "KAFKA_CLIENT_PASSWORDS=b",
                                  "KAFKA_TLS_SASL_SSL_CLIENT_AUTH=requested"});
  EXPECT_EQ(values.at("ssl.keystore.location"),
            "/opt/bitnami/kafka/config/certs/kafka.keystore.jks");
  EXPECT_EQ(values.at("ssl.client.auth"), "required");
  EXPECT_EQ(values.at("listener.name.sasl_ssl.ssl.client.auth"), "requested");
  EXPECT_EQ(values.at("sasl.enabled.mechanisms"), "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
  EXPECT_EQ(Translated({"KAFKA_CFG_SSL_CLIENT_AUTH=none"}).at("ssl.client.auth"), "none");
}

TEST_F(ImageSecurityTest, AVariableOfAnImageCountsBeforeTheFile) {
  std::vector<Property> settings = {{"ssl.client.auth", "none", 1},
                                    {"tls.client.auth", "required", 0, "KAFKA_TLS_CLIENT_AUTH"}};
  ASSERT_TRUE(TranslateImageSecurity(files_, &settings).ok());
  EXPECT_EQ(settings.back().key + "=" + settings.back().value, "ssl.client.auth=required");
}

TEST_F(ImageSecurityTest, LongValuesMayBeWrittenAsInAFile) {
  const auto values = Translated({"KAFKA_SASL_JAAS_CONFIG=m required \\\nuser_a=\"\\\\n\";\n",
                                  "KAFKA_SSL_TRUSTSTORE_CERTIFICATES=a\\n\\\nb"});
  EXPECT_EQ(values.at("sasl.jaas.config"), "m required user_a=\"\\\\n\";\n");
  EXPECT_EQ(values.at("ssl.truststore.certificates"), "a\nb");
}

TEST_F(ImageSecurityTest, ProtectionNeedsAListenerThatWasWritten) {
  const std::string keystore = "KAFKA_SSL_KEYSTORE_LOCATION=/k";
  EXPECT_FALSE(CheckProtectionHasListener(SettingsIn({keystore})).ok());
  EXPECT_TRUE(CheckProtectionHasListener(SettingsIn({keystore, "KAFKA_LISTENERS=SSL://:1"})).ok());
  EXPECT_TRUE(CheckProtectionHasListener(SettingsIn({"KAFKA_NODE_ID=1"})).ok());
}

TEST_F(ImageSecurityTest, UsersOfAJaasFile) {
  Write("/jaas.conf",
        "Client { x.DigestLoginModule required; };\n"
        "KafkaServer {\n  PlainLoginModule required\n  user_alice=\"a\\\\b\";\n};\n"
        "sasl_ssl.KafkaServer { PlainLoginModule required user_bob=\"b\"; };\n");
  const auto settings = SettingsOfJaasFile(
      files_, {"KAFKA_OPTS=-Dx=y -Djava.security.auth.login.config=/jaas.conf -Dz"});
  ASSERT_TRUE(settings.ok()) << settings.status();
  ASSERT_EQ(settings->size(), 2u);
  EXPECT_EQ((*settings)[0].key, "sasl.jaas.config");
  EXPECT_EQ(ParseJaas((*settings)[0].value)->front().options.at("user_alice"), "a\\b");
  EXPECT_EQ((*settings)[1].key, "listener.name.sasl_ssl.sasl.jaas.config");

  EXPECT_TRUE(SettingsOfJaasFile(files_, {"KAFKA_OPTS=-Dx=y", "A=B"})->empty());
  EXPECT_EQ(SettingsOfJaasFile(files_, {"KAFKA_OPTS=-Djava.security.auth.login.config=/no"})
                .status()
                .code(),
            absl::StatusCode::kNotFound);
}

TEST_F(ImageSecurityTest, NoSourceLosesSilently) {
  Write("/run/passwords", "new");
  const auto warnings_for = [this](const std::vector<std::string>& variables) {
    std::vector<Property> settings = SettingsIn(variables);
    settings.insert(settings.begin(), Property{"authorizer.class.name", "A", 1});
    std::vector<std::string> warnings;
    EXPECT_TRUE(TranslateImageSecurity(files_, &settings, &warnings).ok());
    return warnings.empty() ? "" : warnings.front();
  };
  for (const std::string loser : {"KAFKA_CFG_SSL_CLIENT_AUTH", "KAFKA_TLS_CLIENT_AUTH"}) {
    EXPECT_EQ(warnings_for({"KAFKA_SSL_CLIENT_AUTH=none", loser + "=required"}),
              loser + " is overridden by KAFKA_SSL_CLIENT_AUTH");
    EXPECT_EQ(warnings_for({"KAFKA_SSL_CLIENT_AUTH=none", loser + "=none"}), "");
  }
  EXPECT_EQ(warnings_for({"KAFKA_AUTHORIZER_CLASS_NAME=B"}), "");
  EXPECT_TRUE(warnings_for({"KAFKA_AUTHORIZER_CLASS_NAME="}).starts_with("the file's authorizer"));
  std::vector<std::string> users = {"KAFKA_CLIENT_USERS=a", "KAFKA_CLIENT_PASSWORDS=old",
                                    "KAFKA_CLIENT_PASSWORDS_FILE=/run/passwords"};
  EXPECT_TRUE(warnings_for(users).ends_with("_FILE"));
  EXPECT_EQ(PasswordsOfImage(files_, users).value().at("a"), "new");
  users.back() = "KAFKA_SASL_JAAS_CONFIG=m required;";
  EXPECT_TRUE(warnings_for(users).starts_with("KAFKA_CLIENT_USERS"));
}

TEST_F(ImageSecurityTest, BitnamisVariablesRequireCertificatesWhereverTheKeystoreIs) {
  const std::string keystore = "KAFKA_CFG_SSL_KEYSTORE_LOCATION=/mine.jks";
  EXPECT_FALSE(Translated({keystore}).contains("ssl.client.auth"));
  for (const char* variable :
       {"KAFKA_CERTIFICATE_PASSWORD=x", "KAFKA_TLS_TRUSTSTORE_FILE=/t", "KAFKA_CLIENT_PASSWORDS=x",
        "KAFKA_CFG_SSL_TRUSTSTORE_LOCATION=/bitnami/kafka/config/certs/t"})
    EXPECT_EQ(Translated({keystore, variable})["ssl.client.auth"], "required") << variable;
}

TEST_F(ImageSecurityTest, BitnamisJaasFileCountsOnlyWithVariables) {
  Write("/opt/bitnami/kafka/config/kafka_jaas.conf", "KafkaServer { PlainLoginModule required; };");
  EXPECT_TRUE(SettingsOfJaasFile(files_, {})->empty());
  EXPECT_EQ(SettingsOfJaasFile(files_, {}, /*as_image=*/true)->size(), 1u);
}

TEST_F(ImageSecurityTest, TheListenerSaslSslNeedsNoDoubleUnderscore) {
  EXPECT_EQ(SettingsIn({"KAFKA_CFG_LISTENER_NAME_SASL_SSL_SSL_CLIENT_AUTH=x"})[0].key,
            "listener.name.sasl_ssl.ssl.client.auth");
  EXPECT_EQ(SettingsIn({"KAFKA_CFG_LISTENER_NAME_SASL_SSL_CLIENT_AUTH=x"})[0].key,
            "listener.name.sasl.ssl.client.auth");
}

TEST_F(ImageSecurityTest, AJaasFileWithoutEffectGetsAWarning) {
  Write("/jaas.conf", "Kafkaserver { PlainLoginModule required; };");
  for (const std::string variable : {"KAFKA_OPTS", "JAVA_TOOL_OPTIONS"}) {
    std::vector<std::string> warnings;
    EXPECT_TRUE(SettingsOfJaasFile(files_,
                                   {variable + "=-Djava.security.auth.login.config=/jaas.conf"},
                                   true, &warnings)
                    ->empty());
    EXPECT_EQ(warnings.size(), 1u) << variable;
  }
}

}  // namespace
}  // namespace quorate
