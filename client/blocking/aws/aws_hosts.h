// client/blocking/aws/aws_hosts.h
//
// The URLs of S3 and STS at AWS itself.
//
// Pure.
// Source: partitions.json, and the endpoint rule sets of both services, in botocore.
#pragma once

#include <string>

#include "absl/status/statusor.h"

namespace quorate {

// Which of a service's hosts to use.
struct AwsHostVariant {
  bool is_fips = false;
  bool is_dual_stack = false;
};

// A bucket at AWS, in whichever region it is.
struct AwsBucket {
  std::string name;
  AwsHostVariant variant = {};
  bool is_path_style = false;  // even if the name could be a part of the host
  bool is_accelerated = false;

  // Without a slash at its end. ERRORS: kInvalidArgument if AWS has no such host.
  absl::StatusOr<std::string> UrlIn(const std::string& region) const;
};

std::string StsUrlIn(const std::string& region, AwsHostVariant variant);

// Whether a bucket's name can come before a host name. A wildcard certificate covers no dots.
bool FitsInHostName(const std::string& bucket, bool uses_tls);

}  // namespace quorate
