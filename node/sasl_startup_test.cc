#include "node/sasl_startup.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_replace.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "node/node_settings.h"

namespace quorate {
namespace {

using ::testing::HasSubstr;

constexpr const char* kOAuth =
    "sasl.enabled.mechanisms=OAUTHBEARER\n"
    "sasl.oauthbearer.jwks.endpoint.url=file:/keys\n"
    "sasl.oauthbearer.expected.issuer=idp\n"
    "sasl.oauthbearer.expected.audience=a, b\n";

// In `lines`, ~ stands for the prefix of the listener.
absl::StatusOr<ListenerConfig> Start(const std::string& lines, std::string* warned = nullptr) {
  std::vector<std::string> warnings;
  const std::string text =
      "process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=1@127.0.0.1:9093\n"
      "listeners=SASL_PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093\n"
      "controller.listener.names=CONTROLLER\n" +
      absl::StrReplaceAll(lines, {{"~", "listener.name.sasl_plaintext."}});
  Q_ASSIGN_OR_RETURN(ServerConfig config,
                     ParseServerConfig(NodeSettings(), text, "f", {}, &warnings));
  if (warned != nullptr && !warnings.empty()) *warned = warnings.back();
  PosixFileSystem files;
  Q_RETURN_IF_ERROR(LoadSaslCredentials(files, &config));
  return config.client_listeners[0];
}

TEST(SaslStartupTest, AMechanismOverridesItsListenerWhichOverridesTheNode) {
  std::string warned;
  const auto listener =
      Start(std::string(kOAuth) +
                "~sasl.oauthbearer.expected.issuer=own\n"
                "~oauthbearer.sasl.oauthbearer.sub.claim.name=azp\n"
                "~sasl.oauthbearer.sub.claim.name=uid\n"
                "~oauthbearer.connections.max.reauth.ms=5\n"
                "~oauthbearer.sasl.jaas.config=OAuthBearerLoginModule required;\n"
                "~oauthbearer.sasl.server.callback.handler.class=org.apache.kafka.common.security."
                "oauthbearer.OAuthBearerValidatorCallbackHandler\n"
                "sasl.oauthbearer.clock.skew.seconds=7\n"
                "sasl.oauthbearer.jwks.endpoint.refresh.ms=9223372036854775807\n",
            &warned);
  ASSERT_TRUE(listener.ok()) << listener.status();
  EXPECT_EQ(warned, "");
  const JwtRules& rules = listener->oauth->rules;
  EXPECT_EQ(rules.issuer, "own");
  EXPECT_EQ(rules.subject_claim, "azp");
  EXPECT_EQ(rules.audiences, (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(rules.clock_skew, Millis(7000));
  EXPECT_EQ(listener->oauth->keys.refresh, Millis(365 * kDayMs));
}

TEST(SaslStartupTest, AnUnsafeSettingIsNamedWithoutItsValue) {
  const std::string stock = "=org.apache.kafka.common.security.oauthbearer.";
  for (const std::string& line : std::vector<std::string>{
           "sasl.oauthbearer.jwks.endpoint.url=", "sasl.oauthbearer.jwks.endpoint.url=geheim",
           "sasl.oauthbearer.expected.issuer=", "sasl.oauthbearer.expected.audience=",
           "sasl.oauthbearer.sub.claim.name=", "sasl.oauthbearer.clock.skew.seconds=",
           "sasl.server.callback.handler.class=geheim", "sasl.login.callback.handler.class=geheim",
           "sasl.oauthbearer.jwt.validator.class" + stock + "ClientJwtValidator",
           "sasl.server.callback.handler.class" + stock +
               "internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler"}) {
    for (const char* prefix : {"", "~", "~oauthbearer."}) {
      const std::string error = Start(kOAuth + (prefix + line)).status().ToString();
      EXPECT_THAT(error, HasSubstr(line.substr(0, line.find('=')))) << prefix;
      EXPECT_THAT(error, Not(HasSubstr("geheim")));
    }
  }
}

TEST(SaslStartupTest, TheIssuerCheckCanBeWaived) {
  EXPECT_TRUE(Start(std::string(kOAuth) + "sasl.oauthbearer.expected.issuer=\n"
                                          "sasl.oauthbearer.allow.unverified.issuer=TRUE")
                  .ok());
}

TEST(SaslStartupTest, WarnsOfAnUnusedJwksUrl) {
  std::string warned;
  EXPECT_TRUE(Start(std::string(kOAuth) + "~sasl.enabled.mechanisms=PLAIN", &warned).ok());
  EXPECT_THAT(warned, HasSubstr("jwks.endpoint.url has no effect"));
}

TEST(SaslStartupTest, KerberosNeedsAReadableKeytabAndValidRules) {
  const auto error = [](const std::string& lines) { return Start(lines).status().ToString(); };
  const std::string module =
      "~gssapi.sasl.jaas.config=Krb5LoginModule required principal=\"k/h@R\"";
  const std::string whole = module + " keyTab=\"" + ::testing::TempDir() + "absent\";\n";
  EXPECT_THAT(error(""), HasSubstr("has no keytab"));
  EXPECT_THAT(error(module + ";"), HasSubstr("needs useKeyTab"));
  EXPECT_THAT(error(whole), HasSubstr("gssapi.sasl.jaas.config: cannot use the keytab"));
  EXPECT_THAT(error(whole + "~sasl.kerberos.principal.to.local.rules=DEFAULT,x"),
              HasSubstr("local.rules: rule 2"));
}

TEST(SaslStartupTest, PlainHttpBeyondLoopbackHasToBeAllowed) {
  const std::string lines =
      std::string(kOAuth) + "sasl.oauthbearer.jwks.endpoint.url=http://keycloak:8080/certs\n";
  EXPECT_THAT(Start(lines).status().ToString(), HasSubstr("quorate.oauth.allow.http=true"));
  EXPECT_TRUE(Start(lines + "quorate.oauth.allow.http=true").ok());
}

}  // namespace
}  // namespace quorate
