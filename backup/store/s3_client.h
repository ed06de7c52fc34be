// backup/store/s3_client.h
//
// S3Client sends signed requests with libcurl, which it loads at first use, and retries transient
// failures with backoff. Idle connections are reused.
//
// Thread-safe; calls BLOCK.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "backup/store/s3_settings.h"
#include "base/clock.h"
#include "base/mutex.h"

namespace quorate {

// The views outlive the call.
struct S3Request {
  std::string method;
  std::string resource;  // below the bucket, encoded: "/key" or "/?query" with sorted parameters
  std::span<const std::string_view> body = {};
  std::string sha256 = {};     // of a body
  std::string condition = {};  // a header line, such as "If-None-Match: *"
};

// A success, a missing object (404) or a failed condition (409, 412).
struct S3Response {
  int status = 0;
  std::string body;
  std::string etag;
  int64_t age_seconds = 0;  // of the object, by the server's clock
};

// How long a request is retried.
struct S3Retries {
  const Clock* clock = nullptr;
  Micros timeout{0};
  std::function<bool(Micros)> wait;  // false: the user has cancelled
};

// For one bucket.
class S3Client {
 public:
  S3Client(S3Settings settings, S3Retries retries)
      : settings_(std::move(settings)), retries_(std::move(retries)) {}
  ~S3Client();

  // ERRORS: kUnavailable after the timeout; kFailedPrecondition with a remedy, at once.
  absl::StatusOr<S3Response> Send(const S3Request& request);
  // The same without retries.
  absl::StatusOr<S3Response> SendOnce(const S3Request& request);

  const S3Settings& settings() const { return settings_; }
  const Clock& clock() const { return *retries_.clock; }

 private:
  const S3Settings settings_;
  const S3Retries retries_;
  Mutex mu_;
  std::vector<void*> idle_handles_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
