// backup/store/s3_settings.h
//
// Where an S3 target is, by the command line and the AWS environment.
//
// Pure, except for reading files.
#pragma once

#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "client/blocking/aws/aws_environment.h"
#include "client/blocking/aws/aws_hosts.h"

namespace quorate {

// What the command line says; empty: the variables decide.
struct S3Flags {
  std::string endpoint;
  std::string region;
  std::string ca_file;
};

// Complete settings.
struct S3Settings {
  std::string location;    // s3://bucket/prefix
  std::string bucket_url;  // without a slash at its end
  std::string prefix;      // empty, or with a slash at its end
  std::string region;
  std::string ca_file;                       // for https
  std::optional<AwsBucket> aws_bucket = {};  // if there is no endpoint, so that the region decides
  int max_attempts = 0;                      // of one request; 0: only the timeout counts
  bool sends_crc32 = true;                   // otherwise Content-MD5, which every server knows
  bool may_use_proxy = true;

  // The settings for the same bucket in another region. ERRORS: as AwsBucket::UrlIn.
  absl::StatusOr<S3Settings> InRegion(const std::string& name) const;
};

// ERRORS: kInvalidArgument, without any secret.
absl::StatusOr<S3Settings> ResolveS3Settings(FileSystem& files, const std::string& url,
                                             const S3Flags& flags, const AwsVariables& variables);

}  // namespace quorate
