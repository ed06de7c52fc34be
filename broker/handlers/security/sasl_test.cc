// SaslHandshake and SaslAuthenticate: what becomes of the connection. Who may log in is tested in
// broker/auth/logins_test.cc.
#include <chrono>
#include <string>

#include "broker/handlers/handler_fixture.h"
#include "proto/kafka/messages/sasl_authenticate.h"
#include "proto/kafka/messages/sasl_handshake.h"
#include "security/login/plain.h"

namespace quorate {
namespace {

using kafka::KafkaError;

// Alice, who has logged in before, does it again.
class SaslTest : public HandlerFixture {
 protected:
  SaslTest() {
    principal = "User:alice";
    settings.mechanisms = {"PLAIN"};
    settings.plain_users = {{"alice", "right"}};
    settings.session = std::chrono::hours(1);
    std::get<Logins*>(parts) = &with_users;
    ServeAll(registry, parts);
  }
  std::shared_ptr<Exchange> Begin(const std::string& mechanism) {
    kafka::SaslHandshakeRequest request;
    request.mechanism = mechanism;
    return Send(request, 1);
  }
  std::shared_ptr<Exchange> LogIn(const std::string& password) {
    kafka::SaslAuthenticateRequest request;
    request.auth_bytes = SharedBytes::FromString(FormatPlain({"alice", password}));
    auto exchange = Send(request, 2);
    loop.Stall(Micros(5));
    loop.Advance(std::chrono::seconds(1));
    return exchange;
  }
  static kafka::SaslAuthenticateResponse AnswerTo(const Exchange& exchange) {
    return Answer<kafka::SaslAuthenticateResponse>(exchange, 2);
  }

  LoginSettings settings;
  TestPool passwords{&loop};
  Logins with_users{{&loop, &passwords, &secrets, [this] { return images.image(); },
                     [this](const std::string&) { return &settings; }, ""}};
};

TEST_F(SaslTest, AFailedLoginEndsTheConnectionBehindItsAnswer) {
  EXPECT_FALSE(Begin("PLAIN")->is_last);
  const auto exchange = LogIn("wrong");
  EXPECT_EQ(AnswerTo(*exchange).error_code, Code(KafkaError::kSaslAuthenticationFailed));
  EXPECT_TRUE(exchange->is_last);
}

TEST_F(SaslTest, AnUnknownMechanismEndsTheConnectionBehindItsAnswer) {
  const auto exchange = Begin("MAGIC");
  EXPECT_EQ(Answer<kafka::SaslHandshakeResponse>(*exchange, 1).error_code,
            Code(KafkaError::kUnsupportedSaslMechanism));
  EXPECT_TRUE(exchange->is_last);
}

TEST_F(SaslTest, APasswordOutOfTurnChangesNothingForWhoHasLoggedIn) {
  const auto exchange = LogIn("right");
  EXPECT_EQ(AnswerTo(*exchange).error_code, Code(KafkaError::kIllegalSaslState));
  EXPECT_FALSE(exchange->is_last);
}

TEST_F(SaslTest, ASessionIsToldInFullThoughTheAnswerTakesAMoment) {
  Begin("PLAIN");
  const auto exchange = LogIn("right");
  EXPECT_EQ(AnswerTo(*exchange).session_lifetime_ms, 3'600'000);
  EXPECT_FALSE(exchange->is_last);
}

TEST_F(SaslTest, ARefusalTakesAsLongAsTheSettingSaysAndNoLonger) {
  settings.delay_of_refusal = Millis(30);
  Begin("PLAIN");
  kafka::SaslAuthenticateRequest request;
  request.auth_bytes = SharedBytes::FromString(FormatPlain({"alice", "wrong"}));
  const auto exchange = Send(request, 2);
  loop.Advance(Millis(29));
  EXPECT_FALSE(exchange->answered);
  loop.Advance(Millis(1));
  EXPECT_TRUE(exchange->answered);
}

}  // namespace
}  // namespace quorate
