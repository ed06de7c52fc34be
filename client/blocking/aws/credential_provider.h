// client/blocking/aws/credential_provider.h
//
// CredentialProvider fetches AWS credentials from their source (credential_source.h), and again
// before they expire or when AWS rejects them. Files are read anew each time, because agents
// replace them.
//
// Thread-safe; calls BLOCK. No error quotes a secret.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/http_client.h"
#include "base/mutex.h"
#include "client/blocking/aws/credential_source.h"

namespace quorate {

// For one command.
class CredentialProvider {
 public:
  // The pointers outlive the provider.
  struct Env {
    FileSystem* files = nullptr;
    const Clock* clock = nullptr;
    AwsVariables variables;
    std::string region;
    std::string ca_file;  // for https; empty: the machine's
    std::function<absl::StatusOr<IncomingResponse>(const OutgoingRequest&)> send;
    // Runs a shell command, and returns its standard output.
    std::function<absl::StatusOr<std::string>(const std::string& command)> run;
    std::optional<AwsRole> role = {};  // is assumed with the credentials of the source
  };
  static constexpr Millis kRefreshAhead{300'000};

  explicit CredentialProvider(Env env) : env_(std::move(env)) {}

  // While the source fails, credentials serve until they expire.
  // ERRORS: kUnavailable if a retry may succeed; kInvalidArgument; kFailedPrecondition.
  absl::StatusOr<AwsCredentials> Get();
  // AWS has rejected `used`. Returns whether the source has other credentials. ERRORS: as Get.
  absl::StatusOr<bool> Replace(const AwsCredentials& used);

 private:
  absl::Status Refresh() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  absl::StatusOr<AwsCredentials> Fetch() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // The credentials before any assumed role.
  absl::StatusOr<AwsCredentials> FromSource(const CredentialSource& source,
                                            const AwsEnvironment& environment)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  absl::StatusOr<AwsCredentials> FromWebIdentity(const CredentialSource& source) const;
  absl::StatusOr<AwsCredentials> AssumeRole(const CredentialSource& source, const AwsRole& role,
                                            const AwsCredentials& caller) const;
  // `request` lacks only its body.
  absl::StatusOr<AwsCredentials> AskSts(OutgoingRequest request, std::string_view form) const;
  absl::StatusOr<AwsCredentials> FromContainer(const CredentialSource& source) const;
  absl::StatusOr<AwsCredentials> FromInstance(const CredentialSource& source,
                                              const AwsEnvironment& environment)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Returns `why`, or else a final error if this machine seems to have no usable metadata service.
  absl::Status CountFailedProbe(const absl::Status& why, const CredentialSource& source,
                                const AwsEnvironment& environment)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  absl::StatusOr<IncomingResponse> Send(OutgoingRequest request) const;

  const Env env_;
  Mutex mu_;
  std::optional<CredentialSource> source_ ABSL_GUARDED_BY(mu_);
  std::optional<AwsCredentials> current_ ABSL_GUARDED_BY(mu_);
  WallMillis refresh_at_ ABSL_GUARDED_BY(mu_) = 0;
  bool is_on_instance_ ABSL_GUARDED_BY(mu_) = false;  // the metadata service has responded
  int unanswered_probes_ ABSL_GUARDED_BY(mu_) = 0;
};

}  // namespace quorate
