#include "client/blocking/aws/msk_tokens.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "absl/strings/escaping.h"

namespace quorate {
namespace {

using ::testing::HasSubstr;

class MskTokensTest : public ::testing::Test {
 protected:
  // The URL in the token, or the error. Nothing reaches a socket.
  std::string UrlFor(const std::string& brokers, const std::string& options = "") {
    CredentialProvider::Env env = AwsOfProcess();
    env.variables = [this](const char* name) { return variables_[name]; };
    env.ca_file = "ca.pem";
    env.send = [this](const OutgoingRequest& request) {
      sts_request_ = request.url + " " + std::string(request.body.front());
      return IncomingResponse{200,
                              "<AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey>"
                              "<SessionToken>a+b/c</SessionToken>",
                              "", "", 0};
    };
    const auto tokens = MskTokensOf(ParseJaas("M required " + options + ";")->front(), env);
    const auto token = tokens.ok() ? (*tokens)->Get(brokers) : tokens.status();
    std::string url;
    return token.ok() && absl::WebSafeBase64Unescape(token->value, &url)
               ? url
               : token.status().ToString();
  }

  std::map<std::string, std::string> variables_ = {{"AWS_ACCESS_KEY_ID", "KEY"},
                                                   {"AWS_SECRET_ACCESS_KEY", "secret"}};
  std::string sts_request_;
};

TEST_F(MskTokensTest, TheBrokersNameDecidesTheRegionBeforeTheVariable) {
  EXPECT_THAT(UrlFor("localhost"), HasSubstr("set AWS_REGION"));
  variables_["AWS_REGION"] = "us-east-1";
  EXPECT_THAT(UrlFor("localhost"), HasSubstr("https://kafka.us-east-1.amazonaws.com/?"));
  for (const char* const host : {"b-1.shop.a1b2c3.c2.kafka.eu-west-1.amazonaws.com:9098",
                                 "boot-a1b2.c1.kafka-serverless.eu-west-1.amazonaws.com"}) {
    EXPECT_THAT(UrlFor(host), HasSubstr("%2Feu-west-1%2Fkafka-cluster%2Faws4_request"));
  }
}

TEST_F(MskTokensTest, ARoleIsAssumedInItsStsRegion) {
  variables_["AWS_REGION"] = "us-east-1";
  const std::string url =
      UrlFor("b", R"(awsRoleArn="arn:r" awsRoleSessionName="n" awsStsRegion="us-west-2")");
  EXPECT_THAT(sts_request_, HasSubstr("sts.us-west-2.amazonaws.com"));
  EXPECT_THAT(sts_request_, HasSubstr("RoleArn=arn%3Ar&RoleSessionName=n"));
  EXPECT_THAT(url, HasSubstr("X-Amz-Credential=ROLE%2F"));
  EXPECT_THAT(url, HasSubstr("X-Amz-Security-Token=a%2Bb%2Fc&"));
}

TEST_F(MskTokensTest, AnOptionThatIsNotHeededNeverFallsBackToAnotherIdentity) {
  variables_["AWS_REGION"] = "us-east-1";
  EXPECT_THAT(UrlFor("b", R"(awsRoleARN="r")"), HasSubstr("awsRoleARN is not supported"));
  EXPECT_THAT(UrlFor("b", R"(awsRoleSessionName="n")"), HasSubstr("needs awsRoleArn"));
  EXPECT_THAT(UrlFor("b", R"(awsProfileName="missing")"), HasSubstr("[missing]"));
}

}  // namespace
}  // namespace quorate
