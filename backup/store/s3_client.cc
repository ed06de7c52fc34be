#include "backup/store/s3_client.h"

#include <re2/re2.h>
#include <zlib.h>

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "backup/store/object_store.h"
#include "base/backoff.h"
#include "base/byte_order.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "client/blocking/aws/xml_element.h"
#include "security/keys/sealing.h"

namespace quorate {
namespace {

constexpr Backoff kStoreBackoff{Millis(50), Millis(2000)};
constexpr Micros kSleepSlice = Millis(50);
// A source may issue new credentials each time, and S3 reject them all.
constexpr int kMaxReplacements = 2;

// The other fields of an error can repeat the credentials, so no message quotes them.
std::string ErrorCodeOf(const S3Response& response) {
  if (response.status / 100 == 2) return "";
  const std::string code = XmlElement(response.body, "Code");
  return RE2::FullMatch(code, R"([\w.]{1,64})") ? code : "";
}

// S3 sends its status before it has done the work, and then can report a failure only in the body.
// No object of a backup begins like that.
bool HidesError(const S3Response& response) {
  static const RE2 kError(R"(\A\s*(<\?xml[^>]*>\s*)?<Error[\s>])", RE2::Latin1);
  return response.status == 200 && RE2::PartialMatch(response.body, kError);
}

// "" unless the response says that the bucket is in another region.
std::string OtherRegionIn(const S3Settings& settings, const S3Response& response) {
  if (response.status / 100 != 3 && response.status != 400) return "";
  const std::string region =
      response.bucket_region.empty() ? XmlElement(response.body, "Region") : response.bucket_region;
  return region != settings.region && RE2::FullMatch(region, R"([\w-]{1,64})") ? region : "";
}

bool IsTransient(int status, const std::string& code) {
  static const RE2 kCodes(
      R"((KMS\.)?(Throttling(Exception)?|KMSInternalException|DependencyTimeoutException)|)"
      "RequestTimeout|SlowDown|RequestLimitExceeded|IncompleteBody|BadDigest|"
      "XAmzContent(SHA256|Checksum)Mismatch");
  return (status >= 500 && status != 501) || status == 408 || status == 409 || status == 429 ||
         RE2::FullMatch(code, kCodes);
}

bool RejectsCredentials(const std::string& code) {
  return RE2::FullMatch(code,
                        "ExpiredToken|TokenRefreshRequired|InvalidToken(Id)?|InvalidAccessKeyId");
}

// The checksum of AWS's SDKs. A second SHA-256 would cost the server a third more time.
std::string Crc32Text(std::span<const std::string_view> pieces) {
  uLong crc = 0;
  for (const std::string_view piece : pieces) {
    if (!piece.empty())
      crc = crc32_z(crc, reinterpret_cast<const Bytef*>(piece.data()), piece.size());
  }
  std::string bytes(4, '\0');
  StoreBe32(bytes.data(), static_cast<int32_t>(crc));
  return absl::Base64Escape(bytes);
}

// Servers that do not know the header of that checksum respond like this.
bool MayRejectChecksum(const S3Response& response) {
  const std::string code = ErrorCodeOf(response);
  return response.status == 501 || code == "InvalidArgument" || code == "InvalidRequest";
}

std::string RemedyFor(const S3Settings& settings, const S3Response& response,
                      const std::string& code) {
  if (const std::string region = OtherRegionIn(settings, response); !region.empty())
    return absl::StrFormat("the bucket is in region %s, not in %s; give --region %s", region,
                           settings.region, region);
  if (code == "NoSuchBucket") return "create the bucket first";
  if (response.status == 400 && code.empty() && settings.bucket_url.starts_with("http:"))
    return "if that port uses TLS, begin --endpoint with https://";
  if (code == "RequestTimeTooSkewed") return "set this machine's clock";
  if (code == "ExpiredToken" || code == "TokenRefreshRequired")
    return "the credentials have expired, and their source has no others";
  if (code == "InvalidObjectState") return "the object is archived; restore it from Glacier first";
  if (code.starts_with("KMS.")) return "check the bucket's KMS key, and the permission to use it";
  if (response.status == 403 || RejectsCredentials(code))
    return "check the credentials, and that they may list, get, put and delete objects there";
  return "check --endpoint and --region";
}

absl::Status CheckS3Status(const S3Settings& settings, const S3Response& response) {
  const int status = response.status;
  const std::string code = ErrorCodeOf(response);
  if (status / 100 == 2 || status == 412 || code == "NoSuchKey") return absl::OkStatus();
  const std::string text = absl::StrFormat("%s: HTTP status %d%s%s; ", settings.bucket_url, status,
                                           code.empty() ? "" : " ", code);
  if (status == 507) return absl::ResourceExhaustedError(text + "free some space on the server");
  if (IsTransient(status, code)) return absl::UnavailableError(text + "check the server");
  return absl::FailedPreconditionError(text + RemedyFor(settings, response, code));
}

}  // namespace

S3Client::S3Client(S3Settings settings, S3Env env)
    : settings_(std::move(settings)),
      env_(std::move(env)),
      credentials_({env_.files, env_.clock, env_.variables, settings_.region, settings_.ca_file,
                    [this](OutgoingRequest request) {
                      request.is_cancelled = [this] {
                        return IsInterruptedFor(kGraceForWrites + kCleanupTimeout);
                      };
                      return env_.send(request);
                    },
                    env_.run}),
      random_(env_.seed) {}

bool S3Client::IsInterruptedFor(Micros time) {
  if (!env_.is_interrupted()) return false;
  const MutexLock lock(&mu_);
  if (!interrupted_at_) interrupted_at_ = clock().Now();
  return clock().Now() - *interrupted_at_ >= time;
}

S3Settings S3Client::Target() {
  const MutexLock lock(&mu_);
  return target_;
}

absl::StatusOr<bool> S3Client::FollowRedirect(const S3Settings& target,
                                              const S3Response& response) {
  const std::string region = OtherRegionIn(target, response);
  if (region.empty()) return false;
  const MutexLock lock(&mu_);
  Q_ASSIGN_OR_RETURN(target_, target.InRegion(region));
  return true;
}

OutgoingRequest S3Client::Signed(const S3Settings& target, const S3Request& request,
                                 const AwsCredentials& credentials, bool with_md5) const {
  OutgoingRequest out{
      .method = request.method,
      .url = target.bucket_url + request.resource,
      .name = target.bucket_url,
      .body = request.body,
      .ca_file = settings_.ca_file,
      .signer = RequestSigner{target.region, credentials.access_key, credentials.secret_key},
      .may_use_proxy = settings_.may_use_proxy,
      .stall_timeout = std::chrono::floor<Millis>(std::min<Micros>(env_.timeout, Millis(20'000))),
      .max_response_bytes = ObjectStore::kMaxObjectBytes};
  const std::string sha256 = request.sha256.empty() ? Sha256Of(request.body) : request.sha256;
  QCHECK_EQ(sha256.size(), 32U);
  // AWS requires this header, and libcurl 7.88 does not add it.
  out.headers.push_back("x-amz-content-sha256: " + absl::BytesToHexString(sha256));
  if (!credentials.session_token.empty())
    out.headers.push_back("x-amz-security-token: " + credentials.session_token);
  if (!request.condition.empty()) out.headers.push_back(request.condition);
  if (request.method != "PUT") return out;
  if (with_md5) {
    out.headers.push_back("Content-MD5: " + absl::Base64Escape(Md5Of(request.body)));
  } else {
    out.headers.emplace_back("x-amz-sdk-checksum-algorithm: CRC32");
    out.headers.push_back("x-amz-checksum-crc32: " + Crc32Text(request.body));
  }
  return out;
}

absl::StatusOr<S3Response> S3Client::Attempt(const S3Request& request, const IsOver& is_over) {
  bool with_md5 = needs_md5_;
  bool is_redirected = false;
  for (int replacements = 0;;) {
    Q_ASSIGN_OR_RETURN(const AwsCredentials credentials, credentials_.Get());
    const S3Settings target = Target();
    OutgoingRequest out = Signed(target, request, credentials, with_md5);
    out.is_cancelled = is_over;
    absl::StatusOr<S3Response> response = env_.send(out);
    if (absl::IsUnavailable(response.status()))
      return absl::UnavailableError(std::string(response.status().message()) +
                                    "; check the server and --endpoint");
    Q_RETURN_IF_ERROR(response.status());
    if (HidesError(*response)) response->status = 500;
    if (!is_redirected) {
      Q_ASSIGN_OR_RETURN(is_redirected, FollowRedirect(target, *response));
      if (is_redirected) continue;
    }
    if (request.method == "PUT" && MayRejectChecksum(*response) && !std::exchange(with_md5, true))
      continue;
    if (RejectsCredentials(ErrorCodeOf(*response)) && ++replacements <= kMaxReplacements) {
      Q_ASSIGN_OR_RETURN(const bool has_others, credentials_.Replace(credentials));
      if (has_others) continue;
    }
    Q_RETURN_IF_ERROR(CheckS3Status(target, *response));
    if (with_md5) needs_md5_ = true;
    return response;
  }
}

absl::Status S3Client::Retry(Micros timeout, int max_attempts, const IsOver& is_over,
                             const std::function<absl::Status()>& step) {
  std::optional<MonoTime> deadline;  // a long transfer does not use up the time for retries
  for (int64_t failures = 1; !is_over(); ++failures) {
    absl::Status status = step();
    if (!deadline) deadline = clock().Now() + timeout;
    if (!absl::IsUnavailable(status)) return status;
    if (clock().Now() >= *deadline || failures == max_attempts) {
      has_given_up_ = true;
      return status;
    }
    Micros pause;
    {
      const MutexLock lock(&mu_);
      pause = kStoreBackoff.JitteredAfter(failures, random_);
    }
    for (; pause > Micros(0) && !is_over(); pause -= kSleepSlice)
      env_.wait(std::min(pause, kSleepSlice));
  }
  return absl::CancelledError("interrupted");
}

absl::StatusOr<S3Response> S3Client::Send(const S3Request& request) {
  const Micros grace = request.method == "PUT" ? kGraceForWrites : Millis(0);
  const IsOver is_over = [this, grace] { return IsInterruptedFor(grace); };
  S3Response response;
  Q_RETURN_IF_ERROR(Retry(env_.timeout, settings_.max_attempts, is_over, [&]() -> absl::Status {
    if (request.before_attempt) Q_RETURN_IF_ERROR(request.before_attempt());
    Q_ASSIGN_OR_RETURN(response, Attempt(request, is_over));
    return absl::OkStatus();
  }));
  return response;
}

absl::Status S3Client::CleanUp(const std::function<absl::Status(const SendOnce&)>& step) {
  const MonoTime end = clock().Now() + kCleanupTimeout;
  const IsOver is_over = [this, end] { return env_.is_interrupted() && clock().Now() >= end; };
  const Micros timeout =
      has_given_up_ ? Micros(0) : std::max<Micros>(env_.timeout, kCleanupTimeout);
  return Retry(timeout, /*max_attempts=*/0, is_over, [&] {
    return step([&](const S3Request& request) { return Attempt(request, is_over); });
  });
}

}  // namespace quorate
