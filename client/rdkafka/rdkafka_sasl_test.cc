#include "client/rdkafka/rdkafka_sasl.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/status/statusor.h"
#include "base/status_macros.h"
#include "client/rdkafka/rdkafka_security.h"

namespace quorate {
namespace {

using Properties = std::map<std::string, std::string>;

absl::StatusOr<Properties> Prepared(Properties file, Properties properties = {}) {
  file["security.protocol"] = "SASL_PLAINTEXT";
  Q_ASSIGN_OR_RETURN(const ClientSecurity security, SecurityIn({"f", file}));
  properties.merge(PropertiesOf({"a:1", security}));
  Q_RETURN_IF_ERROR(PrepareSasl(security, &properties));
  return properties;
}

TEST(RdkafkaSaslTest, NamesWhatItCannotAuthenticateWith) {
  const auto token =
      Prepared({{"sasl.mechanism", "SCRAM-SHA-256"},
                {"sasl.jaas.config",
                 R"(ScramLoginModule required username=i password=h tokenauth="true";)"}});
  EXPECT_THAT(token.status().ToString(), ::testing::HasSubstr("delegation tokens"));
  EXPECT_THAT(Prepared({{"sasl.mechanism", "OAUTHBEARER"}}).status().ToString(),
              ::testing::HasSubstr("token.endpoint.url"));
}

TEST(RdkafkaSaslTest, KinitRunsOnlyIfACommandLineIsSet) {
  constexpr const char* kRelogin = "sasl.kerberos.min.time.before.relogin";
  const Properties file = {{"sasl.jaas.config", "Krb5LoginModule required serviceName=logs;"}};
  EXPECT_EQ(Prepared(file)->at("sasl.kerberos.service.name"), "logs");
  EXPECT_EQ(Prepared(file, {{"sasl.kerberos.kinit.cmd", "/usr/bin/kinit"}})->at(kRelogin), "0");
  EXPECT_FALSE(Prepared(file, {{"sasl.kerberos.kinit.cmd", "kinit -R"}})->contains(kRelogin));
}

}  // namespace
}  // namespace quorate
