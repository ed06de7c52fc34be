#include "broker/auth/logins.h"

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/testing/test_loop.h"
#include "broker/auth/audit.h"
#include "gtest/gtest.h"
#include "metadata/testing/records.h"
#include "metadata/users.h"
#include "security/login/plain.h"

namespace quorate {
namespace {

class LoginsTest : public ::testing::Test {
 protected:
  LoginsTest() {
    settings_.mechanisms = {"SCRAM-SHA-256", "PLAIN"};
    settings_.plain_users = {{"listed", "list"}};
    connection_ = std::make_shared<ConnectionInfo>();
    connection_->id = 1;
    connection_->listener = "SASL";
    connection_->logged_in = false;
    const ScramCredential credential =
        CredentialOf(ScramMechanism::kSha256, "secret", "salt", kLeastScramIterations);
    image_ = std::make_shared<const MetadataImage>(quorate::testing::ImageOf(
        {RecordOf("alice", ScramMechanism::kSha256, credential).SerializeAsString()}));
  }

  Logins::Env Env() {
    return {
        &loop_,
        &pool_,
        &secrets_,
        [this] { return image_; },
        [this](const std::string& listener) { return listener == "SASL" ? &settings_ : nullptr; },
        "cluster",
        &audit_};
  }

  absl::StatusOr<Logins::Step> Take(const std::string& token) {
    std::optional<absl::StatusOr<Logins::Step>> taken;
    logins_.Take(connection_, token,
                 [&taken](absl::StatusOr<Logins::Step> step) { taken = std::move(step); });
    EXPECT_FALSE(taken.has_value());  // never within the call
    loop_.Run();
    EXPECT_TRUE(taken.has_value());
    return taken.value_or(absl::UnknownError("no answer"));
  }
  // By SCRAM; who the connection belongs to then.
  absl::StatusOr<Logins::Step> LogIn(const std::string& user, const std::string& password) {
    EXPECT_TRUE(logins_.Begin(*connection_, "SCRAM-SHA-256").ok());
    ScramClient client(ScramMechanism::kSha256, user, password, NewNonce(secrets_));
    const auto first = Take(client.First());
    if (!first.ok()) return first;
    EXPECT_EQ(first->identified, nullptr);
    return Take(client.Final(first->answer).value());
  }
  absl::StatusOr<Logins::Step> LogInPlainly(const std::string& user, const std::string& password) {
    EXPECT_TRUE(logins_.Begin(*connection_, "PLAIN").ok());
    return Take(FormatPlain({user, password}));
  }

  TestLoop loop_;
  std::vector<std::string> told_;
  Audit audit_{&loop_, [this](const std::string& line) { told_.push_back(line); }};
  TestPool pool_{&loop_};
  OpenSslSecretSource secrets_;
  LoginSettings settings_;
  std::shared_ptr<ConnectionInfo> connection_;
  ImagePtr image_;
  Logins logins_{Env()};
};

TEST_F(LoginsTest, AUserOfTheClusterLogsInByScram) {
  const auto step = LogIn("alice", "secret");
  ASSERT_TRUE(step.ok()) << step.status();
  ASSERT_NE(step->identified, nullptr);
  EXPECT_EQ(step->identified->principal, "User:alice");
  EXPECT_TRUE(step->identified->logged_in);
  EXPECT_EQ(step->identified->session_end, MonoTime::Max());
}

TEST_F(LoginsTest, PlainKnowsTheListenersUsersAndThoseOfScram) {
  for (const auto& [user, password] : {std::pair("listed", "list"), std::pair("alice", "secret")}) {
    const auto step = LogInPlainly(user, password);
    ASSERT_TRUE(step.ok()) << step.status();
    EXPECT_EQ(step->identified->principal, std::string("User:") + user);
  }
}

TEST_F(LoginsTest, ItIsNotSaidWhetherUserOrPasswordIsWrong) {
  std::string said;
  for (const auto& [user, password] : {std::pair("alice", "wrong"), std::pair("nobody", "secret"),
                                       std::pair("listed", "secret")}) {
    connection_->id += 1;
    const auto step = LogInPlainly(user, password);
    EXPECT_EQ(step.status().code(), absl::StatusCode::kUnauthenticated);
    if (said.empty()) said = std::string(step.status().message());
    EXPECT_EQ(step.status().message(), said);
  }
  connection_->id += 1;
  EXPECT_EQ(LogIn("alice", "wrong").status().code(), absl::StatusCode::kUnauthenticated);
  connection_->id += 1;
  EXPECT_EQ(LogIn("nobody", "secret").status().code(), absl::StatusCode::kUnauthenticated);
}

TEST_F(LoginsTest, AfterAFailureTheConnectionCanBeginNoOther) {
  ASSERT_FALSE(LogInPlainly("alice", "wrong").ok());
  EXPECT_EQ(logins_.Begin(*connection_, "PLAIN").code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_EQ(Take("x").status().code(), absl::StatusCode::kFailedPrecondition);
  logins_.Forget(connection_->id);
  connection_->id += 1;
  EXPECT_TRUE(LogInPlainly("alice", "secret").ok());
}

TEST_F(LoginsTest, OnlyWhatIsEnabledIsServed) {
  EXPECT_EQ(logins_.Begin(*connection_, "SCRAM-SHA-512").code(), absl::StatusCode::kUnimplemented);
  connection_->listener = "PLAINTEXT";
  EXPECT_EQ(logins_.Begin(*connection_, "PLAIN").code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_TRUE(logins_.MechanismsFor(*connection_).empty());
}

TEST_F(LoginsTest, ASessionEndsAndIsRenewedByTheSameUserAlone) {
  settings_.session = std::chrono::minutes(1);
  const auto first = LogIn("alice", "secret");
  ASSERT_TRUE(first.ok());
  EXPECT_EQ(first->identified->session_end, loop_.Now() + settings_.session);
  *connection_ = *first->identified;
  loop_.Advance(std::chrono::seconds(30));
  const auto second = LogIn("alice", "secret");
  ASSERT_TRUE(second.ok());
  EXPECT_EQ(second->identified->session_end, loop_.Now() + settings_.session);
  EXPECT_FALSE(LogInPlainly("listed", "list").ok());
}

TEST_F(LoginsTest, TheAuditHearsWhoLoggedInAndWhoFailedButNoNameThatNobodyHas) {
  connection_->peer.host = "10.0.0.7";
  EXPECT_TRUE(LogIn("alice", "secret").ok());
  EXPECT_FALSE(LogIn("alice", "wrong").ok());
  logins_.Forget(connection_->id);
  ASSERT_TRUE(logins_.Begin(*connection_, "PLAIN").ok());
  EXPECT_FALSE(Take(FormatPlain({"my-password", "alice"})).ok());
  EXPECT_EQ(told_, (std::vector<std::string>{
                       "login: User:alice at 10.0.0.7 on listener SASL, by SCRAM-SHA-256",
                       "login failed: User:alice at 10.0.0.7 on listener SASL: wrong password",
                       "login failed: somebody at 10.0.0.7 on listener SASL: no such user"}));
  EXPECT_EQ(audit_.counts().listeners.at("SASL").logins, 1);
  EXPECT_EQ(audit_.counts().listeners.at("SASL").failed_logins, 2);
}

TEST_F(LoginsTest, APasswordThatIsRevokedBetweenTheStepsOfScramFails) {
  ASSERT_TRUE(logins_.Begin(*connection_, "SCRAM-SHA-256").ok());
  ScramClient client(ScramMechanism::kSha256, "alice", "secret", NewNonce(secrets_));
  const auto first = Take(client.First());
  image_ = std::make_shared<const MetadataImage>();
  EXPECT_FALSE(Take(client.Final(first->answer).value()).ok());
}

TEST_F(LoginsTest, PlainTakesOnlyThePasswordThatWasSetLast) {
  const auto record = [](ScramMechanism mechanism, const char* password, bool superseded) {
    auto out = RecordOf("alice", mechanism,
                        CredentialOf(mechanism, password, "salt", kLeastScramIterations));
    out.mutable_user_credential()->set_superseded(superseded);
    return out.SerializeAsString();
  };
  for (const bool order_is_known : {true, false}) {
    image_ = std::make_shared<const MetadataImage>(
        quorate::testing::ImageOf({record(ScramMechanism::kSha256, "old", order_is_known),
                                   record(ScramMechanism::kSha512, "new", false)}));
    ++connection_->id;
    EXPECT_FALSE(LogInPlainly("alice", "old").ok());
    ++connection_->id;
    EXPECT_EQ(LogInPlainly("alice", "new").ok(), order_is_known);
  }
}

TEST_F(LoginsTest, AMechanismMayHaveItsOwnSessionLifetime) {
  settings_.sessions["PLAIN"] = Millis(5000);
  EXPECT_EQ(LogInPlainly("alice", "secret")->identified->session_end, loop_.Now() + Millis(5000));
  EXPECT_EQ(LogIn("alice", "secret")->identified->session_end, MonoTime::Max());
}

}  // namespace
}  // namespace quorate
