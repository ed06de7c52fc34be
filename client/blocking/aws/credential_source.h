// client/blocking/aws/credential_source.h
//
// Where AWS credentials come from. The order is that of the AWS SDKs:
//
//   variables -> web identity -> profile (role, keys, credential_process) -> container -> instance
//
// Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "client/blocking/aws/aws_environment.h"

namespace quorate {

// Keys for signing requests. All but the access key are secrets.
struct AwsCredentials {
  std::string access_key;
  std::string secret_key;
  std::string session_token = {};  // may be empty
  WallMillis expires_at = 0;       // 0: not known
  bool operator==(const AwsCredentials&) const = default;
};

// A role that STS issues credentials for.
struct AwsRole {
  std::string arn;
  std::string session_name;
  std::string external_id = {};  // may be empty
  int duration_seconds = 0;      // 0: STS decides
  bool operator==(const AwsRole&) const = default;
};

// See the top of this file.
struct CredentialSource {
  enum class Kind { kKeys, kWebIdentity, kProcess, kContainer, kInstance };

  Kind kind = Kind::kKeys;
  AwsCredentials keys = {};     // of kKeys
  std::string url = {};         // of the container endpoint or the metadata service
  std::string token_file = {};  // of kWebIdentity and kContainer
  std::string token = {};       // of kContainer, a secret
  AwsRole role = {};            // of kWebIdentity
  std::string command = {};     // of kProcess
  // Of kInstance; 0: the default.
  bool needs_session = false;  // IMDSv1 is disabled
  int timeout_seconds = 0;
  int attempts = 0;

  // Each of these roles is assumed with the credentials from the step before.
  std::vector<AwsRole> assumed_roles = {};
  std::string sts_url = {};  // if there is any role
  bool sts_may_use_proxy = true;
};

// `last_role` is assumed after those of the profile. ERRORS: kInvalidArgument, without any secret.
absl::StatusOr<CredentialSource> FindCredentialSource(const AwsEnvironment& environment,
                                                      const std::string& region,
                                                      const std::optional<AwsRole>& last_role = {});

}  // namespace quorate
