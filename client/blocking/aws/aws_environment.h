// client/blocking/aws/aws_environment.h
//
// What the AWS_* variables and the shared files (~/.aws) say. A variable takes precedence over the
// same setting of the chosen profile.
//
// Pure, except for reading files.
#pragma once

#include <functional>
#include <initializer_list>
#include <string>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "client/blocking/aws/aws_hosts.h"
#include "client/blocking/aws/aws_shared_files.h"

namespace quorate {

// Returns "" for a variable that is not set. HOME is the user's directory, however that is known.
using AwsVariables = std::function<std::string(const char* name)>;
std::string AwsVariableOfProcess(const char* name);

// The variables, and the files as they were at the construction. All errors are kInvalidArgument,
// without any secret.
class AwsEnvironment {
 public:
  AwsEnvironment(FileSystem& files, AwsVariables variables);

  // Fails if a file is malformed, or if the chosen profile is unclear, missing or has a defect,
  // because a setting would be lost.
  absl::Status Check() const;
  // Fails if that profile has a defect.
  absl::Status CheckProfile(const std::string& name) const;
  // Whether no_proxy covers `url`. Unlike libcurl, the SDKs also accept HOST:PORT there.
  bool BypassesProxy(const std::string& url) const;
  // Fails if a request to `url` would not take the proxy that it takes in the SDKs.
  absl::Status CheckProxyFor(const std::string& url) const;

  // The first of these variables that has a value, or else `key` of the profile, or else "".
  std::string Find(std::initializer_list<const char*> variables, const char* key = "") const;
  // The same in lower case, for a setting that is unset or has one of `values`.
  absl::StatusOr<std::string> FindOneOf(std::initializer_list<const char*> variables,
                                        const char* key,
                                        std::initializer_list<const char*> values) const;
  absl::StatusOr<bool> FindFlag(std::initializer_list<const char*> variables,
                                const char* key) const;
  // A positive integer; 0 if it is unset.
  absl::StatusOr<int> FindCount(std::initializer_list<const char*> variables,
                                const char* key) const;
  // The configured URL of `service`, which is "s3" or "sts"; "" for AWS's own.
  absl::StatusOr<std::string> FindEndpoint(const std::string& service) const;
  absl::StatusOr<AwsHostVariant> FindHostVariant() const;

  const AwsSharedFiles& files() const { return files_; }
  const std::string& profile_name() const { return profile_name_; }
  // The error for a machine on which no source has credentials.
  absl::Status NoCredentials() const;

 private:
  const AwsVariables variables_;
  std::string profile_name_;
  std::string credentials_file_;
  AwsSharedFiles files_;
  absl::Status paths_;  // whether those in the variables can be resolved
};

}  // namespace quorate
