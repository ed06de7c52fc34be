// backup/store/s3_client.h
//
// S3Client sends signed requests with checksums, and retries transient failures after random
// pauses. It follows the bucket to the region that S3 names. When the user interrupts, reads end at
// once, and writes get a few seconds to save the progress.
//
// Thread-safe; calls BLOCK.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "backup/store/s3_settings.h"
#include "base/clock.h"
#include "base/http_client.h"
#include "base/mutex.h"
#include "base/random.h"
#include "client/blocking/aws/credential_provider.h"

namespace quorate {

// The views outlive the call.
struct S3Request {
  std::string method;
  std::string resource;  // below the bucket, encoded: "/key" or "/?query" with sorted parameters
  std::span<const std::string_view> body = {};
  std::string sha256 = {};     // of a body
  std::string condition = {};  // a header line, such as "If-None-Match: *"
  std::function<absl::Status()> before_attempt = nullptr;  // its error ends the request
};

// A success, a missing object (404) or a failed condition (412).
using S3Response = IncomingResponse;

// What a client uses. The pointers outlive it, and the functions are thread-safe.
struct S3Env {
  FileSystem* files = nullptr;
  const Clock* clock = nullptr;
  AwsVariables variables;
  Micros timeout{0};  // for the retries of one request
  uint64_t seed = 0;  // of the pauses
  std::function<bool()> is_interrupted;
  std::function<void(Micros)> wait;
  std::function<absl::StatusOr<IncomingResponse>(const OutgoingRequest&)> send;
  std::function<absl::StatusOr<std::string>(const std::string& command)> run;
  std::function<void(const std::string&)> warn;
};

// For one bucket.
class S3Client {
 public:
  static constexpr Millis kGraceForWrites{3000};
  static constexpr Millis kCleanupTimeout{5000};

  S3Client(S3Settings settings, S3Env env);

  // ERRORS: kUnavailable after the timeout; kFailedPrecondition with a remedy, at once; kCancelled;
  // as CredentialProvider.
  absl::StatusOr<S3Response> Send(const S3Request& request);
  // Repeats `step`, which calls `send`, while it fails with kUnavailable, unless a request has
  // timed out before. An interruption leaves it kCleanupTimeout.
  using SendOnce = std::function<absl::StatusOr<S3Response>(const S3Request&)>;
  absl::Status CleanUp(const std::function<absl::Status(const SendOnce& send)>& step);

  const S3Settings& settings() const { return settings_; }
  void Warn(const std::string& text) const { env_.warn(text); }
  const Clock& clock() const { return *env_.clock; }

 private:
  using IsOver = std::function<bool()>;

  // `max_attempts` may be 0 for any number.
  absl::Status Retry(Micros timeout, int max_attempts, const IsOver& is_over,
                     const std::function<absl::Status()>& step);
  absl::StatusOr<S3Response> Attempt(const S3Request& request, const IsOver& is_over);
  OutgoingRequest Signed(const S3Settings& target, const S3Request& request,
                         const AwsCredentials& credentials, bool with_md5) const;
  S3Settings Target();
  // Returns whether `response` names another region, which then counts for all requests.
  absl::StatusOr<bool> FollowRedirect(const S3Settings& target, const S3Response& response);
  bool IsInterruptedFor(Micros time);

  const S3Settings settings_;
  const S3Env env_;
  CredentialProvider credentials_;
  std::atomic<bool> needs_md5_ =
      !settings_.sends_crc32;  // the server has rejected CRC-32 checksums
  std::atomic<bool> has_given_up_ = false;
  Mutex mu_;
  SeededRandom random_ ABSL_GUARDED_BY(mu_);
  S3Settings target_ ABSL_GUARDED_BY(mu_) = settings_;  // in the region of the bucket
  std::optional<MonoTime> interrupted_at_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
