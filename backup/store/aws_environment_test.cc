#include "client/blocking/aws/aws_environment.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "backup/testing/fake_aws.h"
#include "client/blocking/aws/credential_source.h"

namespace quorate {
namespace {

using ::testing::HasSubstr;
using Kind = CredentialSource::Kind;

class AwsEnvironmentTest : public FakeAwsTest {
 protected:
  absl::StatusOr<CredentialSource> Source() {
    return FindCredentialSource(AwsEnvironment(files_, Env().variables), "eu-west-1");
  }
  std::string Error() { return std::string(Source().status().message()); }
};

TEST_F(AwsEnvironmentTest, SourcesHaveTheOrderOfTheSdks) {
  EXPECT_EQ(Source()->kind, Kind::kInstance);
  variables_["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = "http://127.0.0.1:9/keys";
  EXPECT_EQ(Source()->kind, Kind::kContainer);
  Write("/home/.aws/config", "[default]\ncredential_process = vault 'a b' # c\n");
  EXPECT_EQ(Source()->command, "vault 'a b' # c");
  Write("/home/.aws/credentials", "[default]\naws_access_key_id=file\naws_secret_access_key=s\n");
  EXPECT_EQ(Source()->keys.access_key, "file");
  variables_["AWS_WEB_IDENTITY_TOKEN_FILE"] = "/token";
  EXPECT_THAT(Error(), HasSubstr("AWS_ROLE_ARN"));
  variables_["AWS_ROLE_ARN"] = "role";
  EXPECT_EQ(Source()->sts_url, "https://sts.eu-west-1.amazonaws.com");
  variables_["AWS_ACCESS_KEY_ID"] = "variable";
  EXPECT_THAT(Error(), HasSubstr("no secret access key"));
  variables_["AWS_SECRET_ACCESS_KEY"] = "s";
  EXPECT_EQ(Source()->keys.access_key, "variable");
}

TEST_F(AwsEnvironmentTest, TheMetadataServiceCanBeMovedOrDisabled) {
  EXPECT_EQ(Source()->url, "http://169.254.169.254");
  variables_["AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE"] = "ipv6";
  EXPECT_EQ(Source()->url, "http://[fd00:ec2::254]");
  variables_["AWS_EC2_METADATA_SERVICE_ENDPOINT"] = "http://127.0.0.1:9/";
  EXPECT_EQ(Source()->url, "http://127.0.0.1:9");
  variables_["AWS_EC2_METADATA_DISABLED"] = "TRUE";
  EXPECT_THAT(Error(), HasSubstr("no AWS credentials"));
}

TEST_F(AwsEnvironmentTest, TheContainerTokenGoesOnlyToTheAgentOrOverTls) {
  for (const char* const url :
       {"https://keys.example/a", "http://169.254.170.23/v1", "http://[::1]:9"}) {
    variables_["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = url;
    EXPECT_TRUE(Source().ok()) << url;
  }
  for (const char* const url : {"http://keys.example/a", "http://127.0.0.1.example", "file:/a"}) {
    variables_["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = url;
    EXPECT_FALSE(Source().ok()) << url;
  }
  variables_["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"] = "/v2/id";
  EXPECT_EQ(Source()->url, "http://169.254.170.2/v2/id");
  variables_["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"] = "@example/";
  EXPECT_FALSE(Source().ok());
}

TEST_F(AwsEnvironmentTest, AChosenProfileNeverFallsBackToTheMachinesRole) {
  variables_["AWS_PROFILE"] = "backup";
  EXPECT_THAT(Error(), HasSubstr("[backup]"));
  Write("/home/.aws/config", "[profile backup]\nsso_session=company\n");
  EXPECT_THAT(Error(), HasSubstr("export-credentials --profile backup"));
  Write("/home/.aws/config", "[profile backup]\nrole_arn=r\nweb_identity_token_file=/t\n");
  EXPECT_EQ(Source()->role.arn, "r");
}

TEST_F(AwsEnvironmentTest, ARoleIsAssumedWithTheCredentialsOfItsSource) {
  Write("/home/.aws/credentials", "[default]\naws_access_key_id=base\naws_secret_access_key=s\n");
  for (const std::string source : {"", "source_profile=default\n"}) {
    Write("/home/.aws/config", "[default]\nrole_arn=r\n" + source);
    EXPECT_EQ(Source()->keys.access_key, "base");
    EXPECT_EQ(Source()->assumed_roles, (std::vector<AwsRole>{{"r", "quorate-backup"}}));
  }
  variables_["AWS_PROFILE"] = "a";
  Write(
      "/home/.aws/config",
      "[profile a]\nrole_arn=last\nsource_profile=b\nexternal_id=e\nduration_seconds=900\n"
      "[profile b]\nrole_arn=first\nrole_session_name=n\ncredential_source=Ec2InstanceMetadata\n");
  EXPECT_EQ(Source()->kind, Kind::kInstance);
  EXPECT_EQ(Source()->assumed_roles,
            (std::vector<AwsRole>{{"first", "n"}, {"last", "quorate-backup", "e", 900}}));
}

TEST_F(AwsEnvironmentTest, ARoleThatCannotBeAssumedStopsTheCommand) {
  for (const std::string rest :
       {"", "source_profile=missing", "source_profile=default", "source_profile=b\n[profile b]",
        "source_profile=b\n[profile b]\nrole_arn=r\nsource_profile=default",
        "credential_source=Environment", "credential_source=EcsContainer", "credential_source=x",
        "credential_process=p\nmfa_serial=m", "credential_process=p\nduration_seconds=1h",
        "source_profile=b\ncredential_source=Ec2InstanceMetadata\n[profile b]\nregion=r"}) {
    Write("/home/.aws/config", "[default]\nrole_arn=r\n" + rest);
    EXPECT_THAT(Error(), HasSubstr("the AWS profile [default]")) << rest;
  }
}

TEST_F(AwsEnvironmentTest, StsHasItsOwnEndpoint) {
  const std::string role = "[default]\nrole_arn=r\ncredential_process=p\nuse_fips_endpoint=true\n";
  Write("/home/.aws/config", role);
  EXPECT_EQ(Source()->sts_url, "https://sts-fips.eu-west-1.amazonaws.com");
  Write("/home/.aws/config", role +
                                 "services=s\n[services s]\ns3=\n endpoint_url=http://a\n"
                                 "sts=\n endpoint_url=http://b\n");
  EXPECT_EQ(Source()->sts_url, "http://b");
  EXPECT_EQ(StsUrlIn("us-gov-west-1", {true, false}), "https://sts.us-gov-west-1.amazonaws.com");
  EXPECT_EQ(StsUrlIn("eusc-de-east-1", {false, true}),
            "https://sts.eusc-de-east-1.api.amazonwebservices.eu");
}

TEST_F(AwsEnvironmentTest, WithoutAHomeDirectoryNoFileIsGuessed) {
  variables_["HOME"] = "";
  Write("/.aws/credentials", "[default]\naws_access_key_id=a\naws_secret_access_key=s\n");
  EXPECT_EQ(Source()->kind, Kind::kInstance);
  variables_["AWS_CONFIG_FILE"] = "~/config";
  EXPECT_THAT(Error(), HasSubstr("set HOME"));
}

TEST_F(AwsEnvironmentTest, AFileThatCannotBeParsedIsNotSkipped) {
  for (const std::string& text :
       {std::string("\xFF\xFE[\0d\0]\0", 8), std::string("[default\na=b\n"),
        std::string("aws_access_key_id = a\n")}) {
    Write("/home/.aws/credentials", text);
    EXPECT_THAT(Error(), HasSubstr("in UTF-8, and have sections")) << text;
  }
  Write("/home/.aws/credentials", "# a=b\r\n[other]\r\naws_access_key_id=a\r\n");
  EXPECT_EQ(Source()->kind, Kind::kInstance);
  Write("/home/.aws/config", "[default]\naws_access_key_id=a\ncredential_process=vault\n");
  EXPECT_EQ(Source()->kind, Kind::kProcess);
}

TEST_F(AwsEnvironmentTest, ProfilesAreReadAsPeopleSaveThem) {
  variables_["AWS_PROFILE"] = "my backup";
  Write("/home/.aws/config",
        "\xEF\xBB\xBF[profile \"my backup\"]\r\n  REGION = eu-west-1 ; Ireland\r\n\r\n  s3 =\r\n"
        "    region = nested\r\n# region = old\r\n[default]\r\nregion = other\r\n");
  EXPECT_EQ(AwsEnvironment(files_, Env().variables).Find({"AWS_REGION"}, "region"), "eu-west-1");
}

TEST_F(AwsEnvironmentTest, VariablesOnWhichTheSdksDisagreeStopTheCommand) {
  const std::string role = "[default]\nrole_arn=r\n";
  Write("/home/.aws/config", role + "web_identity_token_file=/t\n");
  variables_["AWS_ROLE_SESSION_NAME"] = "mine";
  variables_["AWS_ROLE_ARN"] = "r";
  EXPECT_EQ(Source()->role, (AwsRole{"r", "mine"}));
  Write("/home/.aws/config", role + "web_identity_token_file=/t\nrole_session_name=other\n");
  EXPECT_THAT(Error(), HasSubstr("than AWS_ROLE_SESSION_NAME"));
  variables_["AWS_ROLE_ARN"] = "pod";
  EXPECT_THAT(Error(), HasSubstr("than AWS_ROLE_ARN"));
  variables_["AWS_WEB_IDENTITY_TOKEN_FILE"] = "/pod";
  EXPECT_EQ(Source()->role, (AwsRole{"pod", "mine"}));
  Write("/home/.aws/config", role + "source_profile=b\n[profile b]\ncredential_process=p\n");
  EXPECT_THAT(Error(), HasSubstr("while AWS_WEB_IDENTITY_TOKEN_FILE is set"));
  variables_["AWS_PROFILE"] = "b";
  variables_["AWS_DEFAULT_PROFILE"] = "default";
  EXPECT_THAT(Error(), HasSubstr("AWS_DEFAULT_PROFILE differ"));
  for (const char* const path : {"$HOME/config", "/${USER}/config", "~user/config"}) {
    variables_["AWS_CONFIG_FILE"] = path;
    EXPECT_THAT(Error(), HasSubstr("give the full path")) << path;
  }
}

TEST_F(AwsEnvironmentTest, TheConfigFileNamesAProfileWithItsPrefix) {
  Write("/home/.aws/config",
        "[profile p]\ncredential_process=right\n[p]\ncredential_process=wrong\n[q]\nregion=r\n"
        "[default]\nrole_arn=replaced\n[profile default]\ncredential_process=last\n");
  EXPECT_TRUE(Source()->assumed_roles.empty());
  variables_["AWS_PROFILE"] = "p";
  EXPECT_EQ(Source()->command, "right");
  variables_["AWS_PROFILE"] = "q";
  EXPECT_THAT(Error(), HasSubstr("[profile q]"));
}

TEST_F(AwsEnvironmentTest, KeysComeFromOneFile) {
  Write("/home/.aws/config",
        "[default]\naws_access_key_id=c\naws_secret_access_key=cs\naws_session_token=ct\n");
  Write("/home/.aws/credentials", "[default]\naws_access_key_id=k\naws_secret_access_key=ks\n");
  EXPECT_EQ(Source()->keys, (AwsCredentials{"k", "ks"}));
  Write("/home/.aws/credentials", "[default]\naws_session_token=kt\n");
  EXPECT_EQ(Source()->keys, (AwsCredentials{"c", "cs", "ct"}));
  Write("/home/.aws/credentials", "[default]\naws_access_key_id=k\n");
  EXPECT_THAT(Error(), HasSubstr("no secret access key"));
}

TEST_F(AwsEnvironmentTest, WhatBotocoreCannotParseIsAnErrorInAnyProfile) {
  for (const std::string rest : {"a=hidden\n[other]", "a=1\nA=hidden", "a=1\nhidden",
                                 "a=1\n=hidden", "s3=\n endpoint_url http://hidden"}) {
    Write("/home/.aws/credentials", "[other]\r\n" + rest);
    EXPECT_THAT(Error(), HasSubstr("/home/.aws/credentials: line 3")) << rest;
    EXPECT_THAT(Error(), ::testing::Not(HasSubstr("hidden")));
  }
}

TEST_F(AwsEnvironmentTest, AnyOtherDefectMattersOnlyInAProfileThatIsUsed) {
  for (const std::string bad :
       {"[profile b]\nrole_arn=\ncredential_process=p", "[profile b]\nregion=r\n role_arn=r",
        "[profile b]\nendpoint_url http://h", "[ profile b ]", "[profile b]\n[profile 'b']",
        "[profile b]\n[DEFAULT]\nregion=r", "[profile b]\naws_access_key_id="}) {
    Write("/home/.aws/config", "[default]\nregion=r\ncredential_process=p\n" +
                                   ("[profile a]\nregion=r\nrole_arn=r\nsource_profile=b\n" + bad));
    variables_["AWS_PROFILE"] = "";
    EXPECT_TRUE(Source().ok()) << bad;
    for (const char* const name : {"a", "b"}) {
      variables_["AWS_PROFILE"] = name;
      EXPECT_THAT(Error(), HasSubstr("the AWS profile [b]")) << bad;
    }
  }
}

}  // namespace
}  // namespace quorate
