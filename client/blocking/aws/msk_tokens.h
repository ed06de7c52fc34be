// client/blocking/aws/msk_tokens.h
//
// IAM authentication for Amazon MSK. Its token is a presigned URL, which goes to the broker by
// OAUTHBEARER. An IAM listener also has the mechanism AWS_MSK_IAM, but librdkafka cannot use that,
// so client settings that name it get OAUTHBEARER too.
//
// Source: the README of github.com/aws/aws-msk-iam-auth.
#pragma once

#include <memory>

#include "absl/status/statusor.h"
#include "client/blocking/aws/credential_provider.h"
#include "client/blocking/client_settings.h"
#include "client/sasl_credentials.h"
#include "security/login/jaas.h"

namespace quorate {

// Whether the settings ask for IAM authentication, in either form.
bool UsesMskIam(const ClientSettings& settings);

// The files, variables and network of this process. It has no region.
CredentialProvider::Env AwsOfProcess();

// `login` has the options of AWS's login module. No credentials are fetched yet.
// ERRORS: kInvalidArgument, naming the option.
absl::StatusOr<std::shared_ptr<BearerTokenSource>> MskTokensOf(const JaasModule& login,
                                                               CredentialProvider::Env env);

}  // namespace quorate
