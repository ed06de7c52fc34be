#include "broker/auth/sasl_mechanism.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <memory>

#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "base/testing/test_loop.h"
#include "broker/auth/audit.h"
#include "broker/auth/key_sets.h"
#include "broker/auth/logins.h"
#include "metadata/testing/records.h"
#include "metadata/users.h"
#include "security/oauth/bearer_message.h"
#include "security/testing/fake_kerberos.h"

namespace quorate {
namespace {

using std::chrono::seconds;
using ::testing::HasSubstr;

// Accepts every token that names its one key.
struct OneKey final : KeySet {
  explicit OneKey(std::string key_id) : id(std::move(key_id)) {}
  absl::Status Verify(const SignedJwt& jwt) const override {
    return jwt.key_id == id ? absl::OkStatus() : absl::NotFoundError("unknown key");
  }
  std::string id;
};

// Drives the mechanisms through Logins, with a fake issuer, KDC and token store.
class SaslMechanismTest : public ::testing::Test {
 protected:
  // Serves the test's current key.
  struct Source final : KeySetSource {
    explicit Source(SaslMechanismTest* owner) : test(owner) {}
    void Fetch(Done done) override {
      ++test->fetches;
      test->issuer.RunThen(
          &test->loop, [key = test->key] { return key; },
          [done = std::move(done)](const std::string& key) mutable {
            if (key.empty()) return done(absl::UnavailableError("down"));
            done(std::make_shared<const OneKey>(key));
          });
    }
    SaslMechanismTest* test;
  };
  using Result = absl::StatusOr<Logins::Step>;

  void Connect(const std::string& mechanism) {
    connection = std::make_shared<ConnectionInfo>();
    connection->id = ++connections;
    connection->logged_in = false;
    EXPECT_TRUE(logins.Begin(*connection, mechanism).ok());
  }
  // kUnknown while there is no response.
  Result Send(const std::string& message) {
    last = Result();
    logins.Take(connection, message, [this](Result step) { last = std::move(step); });
    loop.Run();
    return last;
  }
  std::string Jwt(const std::string& key_id, double lifetime_s) const {
    const double expiry = static_cast<double>(loop.clock().WallNow()) / 1000 + lifetime_s;
    return absl::WebSafeBase64Escape(R"({"alg":"RS256","kid":")" + key_id + R"("})") + "." +
           absl::WebSafeBase64Escape(
               absl::StrFormat(R"({"sub":"shop","iat":0,"exp":%f})", expiry)) +
           ".AAAA";
  }
  bool Bearer(const std::string& key_id, double lifetime_s = 60) {
    Connect("OAUTHBEARER");
    return Send(FormatBearerMessage(Jwt(key_id, lifetime_s))).ok() && last->identified != nullptr;
  }
  // Returns the final message.
  std::string BeginScram(const std::string& name, const std::string& password, bool by_token) {
    Connect("SCRAM-SHA-256");
    ScramClient client(ScramMechanism::kSha256, name, password, "nonce");
    if (by_token) client.UseDelegationToken();
    return client.Final(Send(client.First())->answer).value();
  }
  Micros Session() const { return last->identified->session_end - loop.Now(); }

  TestLoop loop;
  TestPool pool{&loop};
  TestPool issuer{&loop};
  std::string key = "k1";  // empty: the issuer is down
  int fetches = 0;
  std::optional<TokenCredential> token = TokenCredential{"User:alice", "hmac", seconds(90)};
  std::string log;
  Audit audit{&loop, [this](const std::string& line) { log += line; }};
  OpenSslSecretSource secrets;
  ImagePtr image = std::make_shared<const MetadataImage>();
  LoginSettings settings{.mechanisms = {"OAUTHBEARER", "GSSAPI", "SCRAM-SHA-256"},
                         .oauth = OAuthSettings(),
                         .kerberos = std::make_shared<FakeGssAcceptor>(),
                         .kerberos_rules = *KerberosRules::Parse({"DEFAULT"})};
  KeySets key_sets{&loop, [this](const KeySetSettings&) { return std::make_unique<Source>(this); }};
  Logins logins{{&loop, &pool, &secrets, [this] { return image; },
                 [this](const std::string&) { return &settings; }, "cluster", &audit,
                 [this](std::string_view id) { return id == "id" ? token : std::nullopt; },
                 &key_sets}};
  uint64_t connections = 0;
  std::shared_ptr<ConnectionInfo> connection;
  Result last;
};

TEST_F(SaslMechanismTest, ASessionEndsWithItsJwtOrAtTheConfiguredLimit) {
  ASSERT_TRUE(Bearer("k1"));
  EXPECT_EQ(last->identified->principal, "User:shop");
  EXPECT_TRUE(last->identified->is_authenticated);
  EXPECT_FALSE(last->identified->by_token);
  EXPECT_EQ(Session(), seconds(60));
  ASSERT_TRUE(Bearer("k1", -10));
  EXPECT_EQ(Session(), seconds(20));
  ASSERT_TRUE(Bearer("k1", 1e30));
  EXPECT_EQ(Session(), std::chrono::years(100));
  settings.session = seconds(5);
  ASSERT_TRUE(Bearer("k1"));
  EXPECT_EQ(Session(), seconds(5));
}

TEST_F(SaslMechanismTest, AJwtThatExpiresWhileItIsQueuedGetsNoUnlimitedSession) {
  ASSERT_TRUE(Bearer("k1"));
  pool.hold = true;
  EXPECT_FALSE(Bearer("k1"));
  loop.Advance(seconds(100));
  pool.Release();
  loop.Run();
  EXPECT_EQ(Session(), Micros(1));
}

TEST_F(SaslMechanismTest, ARejectedJwtGetsAnErrorDocumentAndNoSecondAttempt) {
  EXPECT_FALSE(Bearer("k1", -30));
  EXPECT_EQ(last->answer, R"({"status":"invalid_token"})");
  EXPECT_THAT(log, HasSubstr("the token has expired"));
  EXPECT_FALSE(logins.Begin(*connection, "OAUTHBEARER").ok());
  EXPECT_TRUE(IsUnauthenticated(Send(FormatBearerMessage(Jwt("k1", 60))).status()));
  EXPECT_EQ(audit.counts().listeners.at("").failed_logins, 1);
}

TEST_F(SaslMechanismTest, TheAuthorizationIdMustBeTheSubject) {
  for (const std::string id : {"shop", "admin"}) {
    Connect("OAUTHBEARER");
    EXPECT_EQ(Send(FormatBearerMessage(Jwt("k1", 60)).insert(2, "a=" + id)).ok(), id == "shop");
  }
}

TEST_F(SaslMechanismTest, AnUnknownKeyCausesAtMostOneFetchInTenSeconds) {
  EXPECT_TRUE(Bearer("k1"));
  key = "k2";
  EXPECT_TRUE(Bearer("k2"));
  key = "k3";
  loop.Advance(Millis(9999));
  EXPECT_FALSE(Bearer("k3"));
  EXPECT_FALSE(Bearer("k1"));
  EXPECT_EQ(fetches, 2);
  loop.Advance(Millis(1));
  EXPECT_TRUE(Bearer("k3"));
}

TEST_F(SaslMechanismTest, TheLastKeySetOutlastsAnOutageOfTheIssuer) {
  EXPECT_TRUE(Bearer("k1"));
  key = "";
  loop.Advance(settings.oauth->keys.refresh + seconds(25));
  EXPECT_EQ(fetches, 4);
  EXPECT_TRUE(Bearer("k1"));
  key = "k2";
  loop.Advance(seconds(5));
  EXPECT_FALSE(Bearer("k1"));
}

TEST_F(SaslMechanismTest, ANodeWithoutAKeySetRejectsClientsAndRetriesWithBackoff) {
  key = "";
  const KeySetCache& cache = key_sets.For(settings.oauth->keys);
  loop.Advance(Millis(100 + 200 + 400));
  EXPECT_EQ(fetches, 4);
  EXPECT_FALSE(cache.status().ok());
  EXPECT_FALSE(Bearer("k1"));
  EXPECT_THAT(log, HasSubstr("no key set"));
  key = "k1";
  loop.Advance(seconds(2));
  EXPECT_TRUE(cache.status().ok());
  EXPECT_TRUE(Bearer("k1"));
}

TEST_F(SaslMechanismTest, ASlowFetchDelaysOnlyUnknownKeysAndOutlivesTheirConnections) {
  EXPECT_TRUE(Bearer("k1"));
  issuer.hold = true;
  EXPECT_FALSE(Bearer("k2"));
  EXPECT_TRUE(IsUnknown(last.status()));
  EXPECT_TRUE(Bearer("k1"));
  logins.Forget(connections - 1);
  issuer.Release();
  loop.Run();
  EXPECT_TRUE(IsFailedPrecondition(last.status()));
}

TEST_F(SaslMechanismTest, KerberosMapsThePrincipalAndEndsWithoutAToken) {
  Connect("GSSAPI");
  ASSERT_TRUE(Send(Send("ticket:shop/host@HOME")->answer).ok());
  EXPECT_EQ(last->identified->principal, "User:shop");
  EXPECT_EQ(last->identified->session_end, MonoTime::Max());
  EXPECT_FALSE(last->has_answer);
  Connect("GSSAPI");
  EXPECT_TRUE(IsUnauthenticated(Send(Send("ticket:shop@AWAY")->answer).status()));
  EXPECT_THAT(log, HasSubstr("matches shop@AWAY"));
  Connect("GSSAPI");
  EXPECT_TRUE(IsUnauthenticated(Send("junk").status()));
  EXPECT_THAT(log, HasSubstr("bad ticket"));
}

TEST_F(SaslMechanismTest, ADelegationTokenAuthenticatesItsOwnerAndIsDerivedOnce) {
  ASSERT_TRUE(Send(BeginScram("id", "hmac", true)).ok());
  EXPECT_EQ(last->identified->principal, "User:alice");
  EXPECT_TRUE(last->identified->by_token);
  EXPECT_EQ(Session(), seconds(90));
  pool.hold = true;
  EXPECT_TRUE(Send(BeginScram("id", "hmac", true)).ok());
  EXPECT_FALSE(Send(BeginScram("id", "wrong", true)).ok());
}

TEST_F(SaslMechanismTest, AnExpiredDelegationTokenFailsAtEitherStep) {
  const std::string proof = BeginScram("id", "hmac", true);
  token.reset();
  EXPECT_TRUE(IsUnauthenticated(Send(proof).status()));
  EXPECT_TRUE(IsUnauthenticated(Send(BeginScram("id", "hmac", true)).status()));
  EXPECT_THAT(log, HasSubstr("unknown or expired delegation token"));
}

TEST_F(SaslMechanismTest, UsersAndDelegationTokensDoNotStandInForEachOther) {
  const auto credential = CredentialOf(ScramMechanism::kSha256, "pencil", "salt", 4096);
  image = std::make_shared<const MetadataImage>(quorate::testing::ImageOf(
      {RecordOf("bob", ScramMechanism::kSha256, credential).SerializeAsString()}));
  EXPECT_TRUE(Send(BeginScram("bob", "pencil", false)).ok());
  EXPECT_FALSE(Send(BeginScram("bob", "pencil", true)).ok());
  EXPECT_FALSE(Send(BeginScram("id", "hmac", false)).ok());
}

}  // namespace
}  // namespace quorate
