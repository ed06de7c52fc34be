#include "client/blocking/aws/credential_provider.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "absl/strings/str_format.h"
#include "backup/testing/fake_aws.h"
#include "history/moment.h"

namespace quorate {
namespace {

class CredentialProviderTest : public FakeAwsTest {
 protected:
  std::string Expiration(int minutes) const {
    return TimeText(loop_.clock().WallNow() + int64_t{minutes} * 60'000);
  }
  std::string Json(const std::string& key, const char* token_field = "Token") const {
    return absl::StrFormat(
        R"({"AccessKeyId":"%s","SecretAccessKey":"s","%s":"t","Expiration":"%s"})", key,
        token_field, Expiration(60));
  }
  // The access key, or the error.
  std::string Key() {
    const auto found = provider_.Get();
    return found.ok() ? found->access_key : found.status().ToString();
  }
  void Pass(int minutes) { loop_.Advance(std::chrono::minutes(minutes)); }

  CredentialProvider provider_{
      {&files_, &loop_.clock(), Env().variables, "eu-west-1", "ca.pem", Env().send, Env().run}};
};

TEST_F(CredentialProviderTest, RefreshesEarlyAndKeepsValidCredentialsWhileTheSourceFails) {
  variables_["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = "http://127.0.0.1:9";
  variables_["AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"] = "/run/token";
  Write("/run/token", "one\n");
  Respond(200, Json("first"));
  EXPECT_EQ(Key(), "first");
  Pass(54);
  EXPECT_EQ(Key(), "first");
  EXPECT_EQ(requests_.size(), 1U);
  Pass(2);
  Write("/run/token", "two\n");
  EXPECT_EQ(Key(), "first");
  EXPECT_EQ(Header("Authorization"), "two");
  EXPECT_FALSE(requests_.back().may_use_proxy);
  Pass(5);
  EXPECT_TRUE(absl::IsUnavailable(provider_.Get().status()));
  Respond(200, Json("second"));
  EXPECT_EQ(Key(), "second");
}

TEST_F(CredentialProviderTest, ExchangesAWebIdentityAtSts) {
  variables_["AWS_WEB_IDENTITY_TOKEN_FILE"] = "/run/token";
  variables_["AWS_ROLE_ARN"] = "arn:aws:iam::1:role/a";
  Write("/run/token", "a+b");
  Reject(400, "IDPCommunicationError");
  EXPECT_TRUE(absl::IsUnavailable(provider_.Get().status()));
  Reject(403, "AccessDenied");
  EXPECT_THAT(Key(), ::testing::AllOf(::testing::StartsWith("FAILED_PRECONDITION"),
                                      ::testing::EndsWith("403 AccessDenied")));
  Respond(200, "<AccessKeyId>k</AccessKeyId><SecretAccessKey>s</SecretAccessKey><Expiration>" +
                   Expiration(60) + "</Expiration>");
  EXPECT_EQ(Key(), "k");
  EXPECT_THAT(body_, ::testing::HasSubstr("RoleArn=arn%3Aaws%3Aiam%3A%3A1%3Arole%2Fa&"));
  EXPECT_TRUE(body_.ends_with("WebIdentityToken=a%2Bb"));
}

TEST_F(CredentialProviderTest, UsesVersion2OfTheMetadataService) {
  Respond(200, "session");
  Respond(200, "backup-role\n");
  Respond(200, Json("k"));
  EXPECT_EQ(Key(), "k");
  EXPECT_EQ(requests_.front().method, "PUT");
  EXPECT_EQ(Header("X-aws-ec2-metadata-token"), "session");
  EXPECT_TRUE(requests_.back().url.ends_with("/iam/security-credentials/backup-role"));
  Pass(61);
  for (int i = 0; i < 5; ++i) EXPECT_TRUE(absl::IsUnavailable(provider_.Get().status()));
}

TEST_F(CredentialProviderTest, ContinuesWithoutATokenThatDoesNotArrive) {
  for (const bool is_rejected : {false, true}) {
    if (is_rejected) Respond(405);
    if (!is_rejected) responses_.emplace_back(absl::UnavailableError("timed out"));
    Respond(200, "backup-role\n");
    Respond(200, Json("k"));
    EXPECT_EQ(Key(), "k");
    EXPECT_TRUE(responses_.empty());
    EXPECT_TRUE(requests_.back().headers.empty());
    Pass(59);
  }
}

TEST_F(CredentialProviderTest, NeverAsksWithoutATokenIfVersion1IsDisabled) {
  variables_["AWS_EC2_METADATA_V1_DISABLED"] = "true";
  variables_["AWS_METADATA_SERVICE_NUM_ATTEMPTS"] = "1";
  variables_["AWS_METADATA_SERVICE_TIMEOUT"] = "7";
  EXPECT_THAT(Key(), ::testing::HasSubstr("hop limit"));
  ASSERT_EQ(requests_.size(), 1U);
  EXPECT_EQ(requests_.back().stall_timeout, Millis(7000));
}

TEST_F(CredentialProviderTest, NamesTheHopLimitIfTheServiceRequiresAToken) {
  for (int i = 0; i < 3; ++i) {
    responses_.emplace_back(absl::UnavailableError("timed out"));
    Respond(401);
    EXPECT_THAT(Key(), ::testing::HasSubstr(i < 2 ? "UNAVAILABLE" : "hop limit"));
  }
}

TEST_F(CredentialProviderTest, AssumesARoleAgainBeforeItExpires) {
  const std::string keys = "[default]\naws_access_key_id=base\naws_secret_access_key=s\n";
  Write("/home/.aws/credentials", keys + "role_arn=a:b\nexternal_id=x y\n");
  for (const std::string key : {"first", "second"}) {
    Respond(200, "<AccessKeyId>" + key + "</AccessKeyId><SecretAccessKey>s</SecretAccessKey>" +
                     "<Expiration>" + Expiration(60) + "</Expiration>");
    EXPECT_EQ(Key(), key);
    const RequestSigner signer = requests_.back().signer.value_or(RequestSigner());
    EXPECT_EQ(signer.access_key + " " + signer.service, "base sts");
    EXPECT_EQ(body_,
              "Action=AssumeRole&Version=2011-06-15&RoleArn=a%3Ab&RoleSessionName=quorate-backup&"
              "ExternalId=x%20y");
    Write("/home/.aws/credentials", keys);  // The command keeps its identity.
    Pass(56);
  }
}

TEST_F(CredentialProviderTest, GivesUpSoonWhereNoMetadataServiceIs) {
  for (int i = 0; i < 2; ++i) EXPECT_TRUE(absl::IsUnavailable(provider_.Get().status()));
  EXPECT_THAT(Key(), ::testing::StartsWith("INVALID_ARGUMENT: no AWS credentials"));
}

TEST_F(CredentialProviderTest, QuotesNothingOfAProcess) {
  Write("/home/.aws/config", "[default]\ncredential_process=vault\n");
  for (const char* const text : {"secret", "[]", R"({"AccessKeyId":"secret"})",
                                 R"({"AccessKeyId":"secret\n","SecretAccessKey":"s"})"}) {
    output_ = text;
    EXPECT_FALSE(provider_.Get().ok());
    EXPECT_THAT(Key(), ::testing::Not(::testing::HasSubstr("secret")));
  }
  output_ = Json("k", "SessionToken");
  EXPECT_EQ(provider_.Get()->session_token, "t");
}

TEST_F(CredentialProviderTest, ASourceThatHasWorkedIsRetriedAndNeverExchanged) {
  Write("/home/.aws/config", "[default]\ncredential_process=vault\n");
  output_ = Json("k");
  EXPECT_EQ(Key(), "k");
  Write("/home/.aws/credentials", "[default]\naws_access_key_id=other\naws_secret_access_key=s\n");
  output_ = absl::FailedPreconditionError("exited with 1");
  Pass(61);
  EXPECT_TRUE(absl::IsUnavailable(provider_.Get().status()));
}

}  // namespace
}  // namespace quorate
