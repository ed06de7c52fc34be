#include "client/sasl_exchange.h"

#include <gtest/gtest.h>

#include <utility>

#include "base/bytes.h"
#include "security/login/plain.h"

namespace quorate {
namespace {

class SaslExchangeTest : public ::testing::Test {
 protected:
  SaslExchange Begin(const std::string& mechanism) {
    SaslExchange sasl({mechanism, "alice", "secret"}, "host", secrets);
    EXPECT_EQ(sasl.Handshake().mechanism, mechanism);
    EXPECT_TRUE(sasl.Handle(kafka::SaslHandshakeResponse()).ok());
    return sasl;
  }
  static ScramServer ServerFor(ScramMechanism mechanism) {
    const auto find = [mechanism](auto) { return CredentialOf(mechanism, "secret", "salt", 4096); };
    return ScramServer(mechanism, find, "nonce", "disguise");
  }
  static kafka::SaslAuthenticateResponse ResponseWith(std::string token) {
    kafka::SaslAuthenticateResponse response;
    response.auth_bytes = SharedBytes::FromString(std::move(token));
    return response;
  }
  static absl::Status RoundTrip(SaslExchange& sasl, ScramServer& server) {
    return sasl.Handle(ResponseWith(server.Answer(sasl.NextRequest().auth_bytes.view()).value()));
  }

  OpenSslSecretSource secrets;
};

TEST_F(SaslExchangeTest, PlainSendsOneToken) {
  SaslExchange sasl = Begin("PLAIN");
  EXPECT_FALSE(sasl.done());
  EXPECT_EQ(sasl.NextRequest().auth_bytes.view(), FormatPlain({"alice", "secret"}));
  EXPECT_TRUE(sasl.Handle(ResponseWith("")).ok());
  EXPECT_TRUE(sasl.done());
}

TEST_F(SaslExchangeTest, ScramSendsTwoTokens) {
  for (const char* mechanism : {"SCRAM-SHA-256", "SCRAM-SHA-512"}) {
    SaslExchange sasl = Begin(mechanism);
    ScramServer server = ServerFor(*ScramMechanismOf(mechanism));
    ASSERT_TRUE(RoundTrip(sasl, server).ok());
    EXPECT_FALSE(sasl.done());
    ASSERT_TRUE(RoundTrip(sasl, server).ok());
    EXPECT_TRUE(sasl.done());
    EXPECT_TRUE(server.done());
  }
}

TEST_F(SaslExchangeTest, ScramRejectsAMalformedChallenge) {
  SaslExchange sasl = Begin("SCRAM-SHA-256");
  EXPECT_TRUE(absl::IsInvalidArgument(sasl.Handle(ResponseWith("nonsense"))));
  EXPECT_FALSE(sasl.done());
}

TEST_F(SaslExchangeTest, ScramRejectsAWrongServerSignature) {
  SaslExchange sasl = Begin("SCRAM-SHA-256");
  ScramServer server = ServerFor(ScramMechanism::kSha256);
  ASSERT_TRUE(RoundTrip(sasl, server).ok());
  EXPECT_TRUE(absl::IsUnauthenticated(sasl.Handle(ResponseWith("v=AAAA"))));
  EXPECT_FALSE(sasl.done());
}

TEST_F(SaslExchangeTest, AFailedHandshakeNamesTheEnabledMechanisms) {
  kafka::SaslHandshakeResponse response;
  response.error_code = 33;  // UNSUPPORTED_SASL_MECHANISM
  EXPECT_EQ(SaslExchange({"PLAIN", "alice", "secret"}, "", secrets).Handle(response),
            absl::UnauthenticatedError("the listener has no SASL"));
  response.mechanisms = {"A", "B"};
  EXPECT_EQ(SaslExchange({"PLAIN", "alice", "secret"}, "", secrets).Handle(response).message(),
            "the listener does not enable PLAIN; set sasl.mechanism to A or B");
}

TEST_F(SaslExchangeTest, ARejectionHasTheBrokersMessage) {
  SaslExchange sasl = Begin("PLAIN");
  kafka::SaslAuthenticateResponse response;
  response.error_code = 58;  // SASL_AUTHENTICATION_FAILED
  response.error_message = "wrong password";
  EXPECT_EQ(sasl.Handle(response), absl::UnauthenticatedError("wrong password"));
  EXPECT_FALSE(sasl.done());
}

TEST_F(SaslExchangeTest, ADelegationTokenIsDeclaredToTheServer) {
  SaslExchange sasl({"SCRAM-SHA-256", "id", "secret", {.is_delegation_token = true}}, "", secrets);
  ScramServer server = ServerFor(ScramMechanism::kSha256);
  ASSERT_TRUE(sasl.Handle(kafka::SaslHandshakeResponse()).ok());
  while (!sasl.done()) ASSERT_TRUE(RoundTrip(sasl, server).ok());
  EXPECT_TRUE(server.by_token());
}

TEST_F(SaslExchangeTest, OAuthAcknowledgesAnErrorDocumentAndThenFails) {
  struct Fixed final : BearerTokenSource {
    absl::StatusOr<BearerToken> Get(const std::string& /*brokers*/) override {
      return BearerToken{"t"};
    }
  };
  for (const std::string challenge : {"", "{}"}) {
    SaslExchange sasl({"OAUTHBEARER", "", "", {.bearer_tokens = std::make_shared<Fixed>()}}, "",
                      secrets);
    ASSERT_TRUE(sasl.Handle(kafka::SaslHandshakeResponse()).ok());
    EXPECT_EQ(sasl.NextRequest().auth_bytes.view(), FormatBearerMessage("t"));
    ASSERT_TRUE(sasl.Handle(ResponseWith(challenge)).ok());
    ASSERT_EQ(sasl.done(), challenge.empty());
    if (sasl.done()) continue;
    EXPECT_EQ(sasl.NextRequest().auth_bytes.view(), kBearerErrorAcknowledgement);
    EXPECT_FALSE(sasl.Handle(ResponseWith("")).ok());
  }
}

}  // namespace
}  // namespace quorate
