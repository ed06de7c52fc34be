#include "client/blocking/oauth_tokens.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <string>

#include "absl/strings/str_format.h"
#include "base/posix/posix_file_system.h"
#include "client/blocking/testing/answering_web.h"
#include "client/blocking/testing/strange_servers.h"
#include "security/oauth/issuer_endpoint.h"

namespace quorate {
namespace {

using ::testing::HasSubstr;

// Has an issuer that grants the tokens t1, t2, ... for 100 s each, and is the client's clock.
class OAuthTokensTest : public ::testing::Test, public Clock {
 protected:
  MonoTime Now() const override { return {}; }
  WallMillis WallNow() const override { return now_ms; }
  auto Source() { return BearerTokensOf(settings, module, this); }
  std::string Failure() { return Source().value()->Get("").status().ToString(); }

  WallMillis now_ms = 1;
  std::atomic<int> status = 200;
  std::atomic<size_t> padding = 0;
  AnsweringWeb issuer{[this, granted = 0](const HttpMessage&) mutable {
    HttpResponse response;
    response.status = status;
    response.body = status == 200
                        ? absl::StrFormat(R"({"access_token":"t%d","expires_in":100})", ++granted)
                        : R"({"error":"invalid_client","error_description":"sesame"})";
    response.body.append(padding, ' ');
    return response;
  }};
  ClientSettings settings{"f", {{"sasl.oauthbearer.token.endpoint.url", issuer.url() + "/token"}}};
  JaasModule module{"",
                    "",
                    {{"clientId", "shop"},
                     {"clientSecret", "sesame"},
                     {"scope", "a b"},
                     {"extension_zone", "1"}}};
};

TEST_F(OAuthTokensTest, RenewsAtHalfTimeAndKeepsAValidTokenDuringAnOutage) {
  const auto tokens = Source().value();
  EXPECT_EQ(tokens->Get("")->extensions, (SaslExtensions{{"zone", "1"}}));
  EXPECT_EQ(issuer.Asked().at(0), "POST /token grant_type=client_credentials&scope=a%20b");
  now_ms += 49'999;
  EXPECT_EQ(tokens->Get("")->value, "t1");
  now_ms += 1;
  EXPECT_EQ(tokens->Get("")->value, "t2");
  status = 503;
  now_ms += 99'999;
  EXPECT_EQ(tokens->Get("")->value, "t2");
  now_ms += 1;
  EXPECT_FALSE(tokens->Get("").ok());
}

TEST_F(OAuthTokensTest, ReportsABadResponseWithoutItsText) {
  status = 401;
  EXPECT_THAT(Failure(), AllOf(HasSubstr("401: invalid_client"), Not(HasSubstr("sesame"))));
  status = 200;
  padding = 1 << 20;
  EXPECT_THAT(Failure(), HasSubstr("exceeds 1 MB"));
}

TEST_F(OAuthTokensTest, ARequestToASilentIssuerTimesOutOrIsCancelled) {
  const Door silent(Door::Kind::kSilent);
  PosixFileSystem files;
  const std::string url = "http://" + silent.address();
  EXPECT_TRUE(IsUnavailable(CallIssuer(files, {.url = url, .timeout = Millis(5)}).status()));
  EXPECT_TRUE(IsCancelled(CallIssuer(files, {url}, true).status()));
}

TEST_F(OAuthTokensTest, ReadsAFileEachTime) {
  const std::string path = ::testing::TempDir() + "bearer";
  settings.values.begin()->second = "file:" + path;
  const auto tokens = Source().value();
  for (const std::string token : {"one", "two"}) {
    ASSERT_TRUE(PosixFileSystem().WriteFileAtomically(path, token + "\n").ok());
    EXPECT_EQ(tokens->Get("")->value, token);
  }
}

TEST_F(OAuthTokensTest, NamesWhatIsMissingOrUnsupported) {
  module.options.erase("clientSecret");
  EXPECT_THAT(Source().status().ToString(), HasSubstr("clientSecret"));
  settings.values["sasl.oauthbearer.client.secret"] = "sesame";
  EXPECT_TRUE(Source().ok());
  settings.values["sasl.login.callback.handler.class"] = "org.example.Handler";
  EXPECT_THAT(Source().status().ToString(), HasSubstr("sasl.login.callback.handler.class"));
}

}  // namespace
}  // namespace quorate
