// client/blocking/aws/signature.h
//
// The parts of AWS Signature Version 4 that libcurl lacks: it signs headers, but no URL.
//
// Pure. Source: the AWS IAM User Guide, "Create a signed AWS API request".
#pragma once

#include <string>
#include <string_view>

#include "base/clock.h"
#include "client/blocking/aws/credential_source.h"

namespace quorate {

// Percent-encodes as Signature Version 4 requires.
std::string EncodeForAws(std::string_view text, bool keeps_slashes);

// A GET request for the path "/" with one parameter.
struct AwsAction {
  std::string host;
  std::string region;
  std::string service;
  std::string action;
};

// The URL that authorizes `action` from `now` on, for `lifetime`. It is a secret.
std::string PresignedUrl(const AwsAction& action, const AwsCredentials& credentials, WallMillis now,
                         Millis lifetime);

}  // namespace quorate
